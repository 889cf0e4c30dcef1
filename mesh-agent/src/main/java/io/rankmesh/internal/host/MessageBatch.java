package io.rankmesh.internal.host;

import akka.actor.typed.ActorRef;
import io.rankmesh.admin.ProcExit;
import io.rankmesh.internal.protocol.JoinLocalReply;
import io.rankmesh.internal.wire.ActorUids;
import io.rankmesh.protocol.Ack;
import io.rankmesh.protocol.host.ProcIncarnations;
import io.rankmesh.protocol.proc.ProcStopResult;
import io.rankmesh.protocol.system.HostReport.ProcExited;
import io.rankmesh.protocol.system.HostReport.ProcStarted;
import io.rankmesh.protocol.system.HostReport.ProcsExited;
import io.rankmesh.protocol.system.HostReport.ProcsStarted;
import io.rankmesh.protocol.system.HostReport.ProcsStopped;
import io.rankmesh.protocol.system.SystemMessage;
import io.rankmesh.protocol.system.SystemMessage.Join;
import io.rankmesh.protocol.system.SystemMessage.JoinLocal;
import io.rankmesh.topology.ProcAddress;
import io.rankmesh.topology.ProcIncarnation;
import io.rankmesh.topology.RankSet;
import io.rankmesh.topology.WorldId;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Messages about the procs of a host that have not been sent to the control plane yet. A few
 * messages of a kind are sent unchanged. Larger numbers are combined into one message per world and
 * start.
 */
final class MessageBatch {
  /** Maximum number of messages of a kind that are sent individually. */
  static final int FEW = 16;

  /**
   * The maximum size of a batch. It must fit into an Artery frame, and must not occupy the control
   * plane for long.
   */
  private static final int CAPACITY_BYTES = 100_000;

  // Estimated sizes of a proc in a combined message, of a stop result, and of an actor in it.
  private static final int PROC_BYTES = 10;
  private static final int RESULT_BYTES = 200;
  private static final int ACTOR_BYTES = 48;

  private final HostSetup setup;
  private final ProcAddress hostAgent;
  private final ActorRef<JoinLocalReply> joinReplies;
  private final ActorRef<Ack> stopAcks;
  private final List<Object> added = new ArrayList<>();
  private int bytes;

  /**
   * Creates an empty batch.
   *
   * @param hostAgent address of the host's agent, without a uid
   */
  MessageBatch(
      HostSetup setup,
      ProcAddress hostAgent,
      ActorRef<JoinLocalReply> joinReplies,
      ActorRef<Ack> stopAcks) {
    this.setup = setup;
    this.hostAgent = hostAgent;
    this.joinReplies = joinReplies;
    this.stopAcks = stopAcks;
  }

  /** Adds a {@link ProcStarted}, {@link Join}, {@link ProcStopResult} or {@link ProcExited}. */
  void add(Object message) {
    added.add(message);
    bytes +=
        message instanceof ProcStopResult result && !isPlain(result)
            ? RESULT_BYTES + ACTOR_BYTES * actors(result)
            : PROC_BYTES;
  }

  /** Returns whether the messages must be taken before another one is added. */
  boolean isFull() {
    return bytes >= CAPACITY_BYTES;
  }

  /** Returns and removes all messages, in the order of a proc's lifecycle. */
  List<SystemMessage> takeMessages() {
    List<SystemMessage> messages = new ArrayList<>();
    messages.addAll(few(ProcStarted.class, this::combineStarts));
    messages.addAll(few(Join.class, this::combineJoins));
    messages.addAll(combineStops(all(ProcStopResult.class)));
    messages.addAll(few(ProcExited.class, this::combineExits));
    added.clear();
    bytes = 0;
    return messages;
  }

  private <M> List<M> all(Class<M> kind) {
    return added.stream().filter(kind::isInstance).map(kind::cast).toList();
  }

  private <M extends SystemMessage> List<? extends SystemMessage> few(
      Class<M> kind, Function<List<M>, List<SystemMessage>> combine) {
    List<M> all = all(kind);
    return all.size() <= FEW ? all : combine.apply(all);
  }

  private List<SystemMessage> combineStarts(List<ProcStarted> started) {
    return ProcIncarnations.of(
            started.stream().map(s -> new ProcIncarnation(s.proc(), s.incarnation())).toList())
        .stream()
        .<SystemMessage>map(procs -> new ProcsStarted(procs, setup.node(), setup.pid()))
        .toList();
  }

  private List<SystemMessage> combineJoins(List<Join> joins) {
    Map<ProcIncarnation, Integer> uids = new HashMap<>();
    joins.forEach(join ->
        uids.put(
            new ProcIncarnation(join.proc(), join.incarnation().number()),
            ActorUids.of(join.agent().path())));
    return ProcIncarnations.of(uids.keySet()).stream()
        .<SystemMessage>map(procs ->
            new JoinLocal(
                procs,
                setup.incarnation().nodeUid(),
                setup.node(),
                setup.pid(),
                setup.settings().labels(),
                hostAgent,
                procs.stream().map(uids::get).toList(),
                joinReplies))
        .toList();
  }

  /**
   * Combines the results of LOCAL procs without actors into one message per world and incarnation
   * number, and all other results into one more message.
   */
  private List<SystemMessage> combineStops(List<ProcStopResult> stopped) {
    List<ProcIncarnation> plain = new ArrayList<>();
    List<ProcStopResult> others = new ArrayList<>();
    for (ProcStopResult result : stopped) {
      if (isPlain(result)) {
        plain.add(new ProcIncarnation(result.proc(), result.incarnation().number()));
      } else {
        others.add(result);
      }
    }
    List<SystemMessage> messages = new ArrayList<>();
    if (!others.isEmpty()) {
      WorldId world = others.get(0).proc().world();
      long incarnation = others.get(0).incarnation().number();
      messages.add(stopped(new ProcIncarnations(world, RankSet.none(), incarnation), others));
    }
    ProcIncarnations.of(plain).forEach(procs -> messages.add(stopped(procs, List.of())));
    return messages;
  }

  /** Returns whether this is the result of a LOCAL proc that has stopped without any actors. */
  private boolean isPlain(ProcStopResult result) {
    boolean isLocal = result.incarnation().nodeUid() == setup.incarnation().nodeUid();
    return isLocal && actors(result) == 0 && result.unnamed() == 0 && result.ignored().isEmpty();
  }

  private static int actors(ProcStopResult result) {
    return result.stopped().size() + result.aborted().size() + result.running().size();
  }

  private ProcsStopped stopped(ProcIncarnations procs, List<ProcStopResult> others) {
    return new ProcsStopped(procs, setup.incarnation().nodeUid(), others, stopAcks);
  }

  /**
   * Combines the reports of procs that have exited in the same way, with the time of the earliest
   * exit.
   */
  private List<SystemMessage> combineExits(List<ProcExited> exited) {
    Map<ProcExit, List<ProcExited>> alike =
        exited.stream()
            .sorted(Comparator.comparing(report -> report.exit().at().orElse(Instant.MAX)))
            .collect(
                Collectors.groupingBy(
                    report -> report.exit().untimed(), LinkedHashMap::new, Collectors.toList()));
    List<SystemMessage> messages = new ArrayList<>();
    for (List<ProcExited> reports : alike.values()) {
      ProcExit exit = reports.get(0).exit();
      ProcIncarnations.of(
              reports.stream().map(r -> new ProcIncarnation(r.proc(), r.incarnation())).toList())
          .forEach(procs -> messages.add(new ProcsExited(procs, exit)));
    }
    return messages;
  }
}
