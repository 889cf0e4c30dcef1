package io.rankmesh.internal.controlplane;

import io.rankmesh.admin.NodeVersion;
import io.rankmesh.admin.ProcTermination;
import io.rankmesh.admin.ShutdownReport;
import io.rankmesh.admin.SystemSnapshot;
import io.rankmesh.admin.WorldSnapshot;
import io.rankmesh.protocol.proc.MailboxAdminMessage.Unbind;
import io.rankmesh.protocol.system.StopReply.Stopped;
import io.rankmesh.protocol.wire.MessageSplitter;
import io.rankmesh.topology.ActorId;
import io.rankmesh.topology.MeshName;
import io.rankmesh.topology.WorldId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Splits messages that grow with the size of a world, so that each part fits into one Artery
 * message (256 KiB unless the application has configured another maximum).
 *
 * <p>Each list in a message is split into chunks. A part has at most one chunk of each list.
 */
final class MessageParts {
  /**
   * Maximum length of one part as text. The limit is far below the frame size because the
   * serialized form can be twice as long.
   */
  private static final int PART = 96 * 1024;

  /** A stop result has six lists, of which two or three are long. */
  private static final int PART_OF_A_STOP = PART / 3;

  private MessageParts() {}

  /** Splits the notification that a world has stopped by the world's nodes. */
  static List<Unbind> of(Unbind whole) {
    List<List<Long>> ended = runs(List.copyOf(whole.ended()), PART / 2);
    List<List<Long>> removed = runs(List.copyOf(whole.removed()), PART / 2);
    return IntStream.range(0, Math.max(ended.size(), removed.size()))
        .mapToObj(
            part ->
                new Unbind(
                    whole.epoch(),
                    whole.prefix(),
                    Set.copyOf(at(ended, part)),
                    Set.copyOf(at(removed, part))))
        .toList();
  }

  /** Splits the outcome of a stop. The last part is marked as such. */
  static List<Stopped> of(ShutdownReport whole) {
    List<List<WorldId>> worlds = runs(whole.worlds(), PART_OF_A_STOP);
    List<List<MeshName>> stopped = runs(whole.stopped(), PART_OF_A_STOP);
    List<List<ActorId>> actorsStopped = runs(whole.actorsStopped(), PART_OF_A_STOP);
    List<List<ActorId>> actorsAborted = runs(whole.actorsAborted(), PART_OF_A_STOP);
    List<List<ProcTermination>> ended = runs(whole.exited(), PART_OF_A_STOP);
    List<List<String>> unanswered = runs(whole.unresponsive(), PART_OF_A_STOP);
    int count =
        Stream.of(worlds, stopped, actorsStopped, actorsAborted, ended, unanswered)
            .mapToInt(List::size)
            .max()
            .getAsInt();
    return IntStream.range(0, count)
        .mapToObj(
            i ->
                new Stopped(
                    new ShutdownReport(
                        at(worlds, i),
                        at(stopped, i),
                        at(actorsStopped, i),
                        at(actorsAborted, i),
                        at(ended, i),
                        at(unanswered, i)),
                    i == count - 1))
        .toList();
  }

  private static <T> List<T> at(List<List<T>> runs, int i) {
    return i < runs.size() ? runs.get(i) : List.of();
  }

  /** Splits a snapshot. The last part is marked as such. */
  static List<SystemSnapshot> of(
      List<WorldSnapshot> worlds,
      List<String> idleHosts,
      Optional<List<NodeVersion>> nodes,
      String executionId,
      long epoch) {
    List<SystemSnapshot> pieces = new ArrayList<>();
    for (WorldSnapshot world : worlds) {
      WorldSnapshot empty = world.with(List.of(), List.of(), List.of());
      pieces.add(piece(empty.with(world.problems()), executionId, epoch));
      runs(world.hosts(), PART)
          .forEach(
              hosts ->
                  pieces.add(piece(world.with(hosts, List.of(), List.of()), executionId, epoch)));
      runs(world.procs(), PART)
          .forEach(
              procs ->
                  pieces.add(piece(world.with(List.of(), procs, List.of()), executionId, epoch)));
      runs(world.pending(), PART)
          .forEach(
              ranks ->
                  pieces.add(piece(world.with(List.of(), List.of(), ranks), executionId, epoch)));
    }
    runs(idleHosts, PART)
        .forEach(
            idle -> pieces.add(new SystemSnapshot(List.of(), idle, executionId, epoch, false)));
    nodes.stream()
        .flatMap(all -> runs(all, PART).stream())
        .map(
            some ->
                new SystemSnapshot(
                    List.of(), List.of(), executionId, epoch, false, Optional.of(some)))
        .forEach(pieces::add);
    List<List<SystemSnapshot>> parts = runs(pieces, PART);
    return IntStream.range(0, parts.size())
        .mapToObj(
            i -> {
              SystemSnapshot part = SystemSnapshot.join(parts.get(i));
              boolean isLast = i == parts.size() - 1;
              return new SystemSnapshot(
                  part.worlds(), part.idleHosts(), executionId, epoch, isLast, part.nodes());
            })
        .toList();
  }

  private static SystemSnapshot piece(WorldSnapshot part, String executionId, long epoch) {
    return new SystemSnapshot(List.of(part), List.of(), executionId, epoch, false);
  }

  /**
   * Splits a list into one or more chunks. A chunk has at most the given length, or a single entry.
   */
  private static <T> List<List<T>> runs(List<T> entries, int max) {
    return entries.isEmpty()
        ? List.of(entries)
        : MessageSplitter.split(entries, max, entry -> entry.toString().length());
  }
}
