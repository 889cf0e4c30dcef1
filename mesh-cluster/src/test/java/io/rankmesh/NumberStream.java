package io.rankmesh;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Behaviors;
import io.rankmesh.actor.ActorType;
import io.rankmesh.actor.MeshSerializable;
import io.rankmesh.actor.Ports;
import io.rankmesh.actor.SpawnContext;
import io.rankmesh.actor.Undeliverable;
import io.rankmesh.testing.Waiting;
import io.rankmesh.topology.ActorId;
import io.rankmesh.topology.ProcId;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;

/** Numbers that one actor sends to a restartable one, which reports each to it. */
final class NumberStream {
  static final ActorType<Report, String> SOURCE =
      ActorType.of("number-source", Report.class, String.class, NumberStream::source);
  static final ActorType<Numbered, String> SINK =
      ActorType.of("number-sink", Numbered.class, String.class, NumberStream::sink);

  /** The streams of the sources in this JVM. */
  static final Map<ProcId, NumberStream> ALL = new ConcurrentHashMap<>();

  /** Keeps the backlog within the limits of a link. */
  private static final int WINDOW = 2000;

  private final Ports ports;
  private final Queue<Report> reports = new ConcurrentLinkedQueue<>();
  private final Queue<Undeliverable> returned = new ConcurrentLinkedQueue<>();
  private final BitSet casts = new BitSet();
  private int sent;

  record Numbered(int number, ActorId source) implements MeshSerializable {}

  record Report(int number, long incarnation) implements MeshSerializable {}

  private NumberStream(Ports ports) {
    this.ports = ports;
  }

  private static Behavior<Report> source(SpawnContext spawn, String unused) {
    NumberStream stream = new NumberStream(spawn.ports());
    ALL.put(spawn.proc(), stream);
    return Behaviors.setup(
        context -> {
          spawn.ports().onReturned(context.spawnAnonymous(addTo(stream.returned)));
          return addTo(stream.reports);
        });
  }

  private static <M> Behavior<M> addTo(Queue<M> queue) {
    return Behaviors.receiveMessage(
        message -> {
          queue.add(message);
          return Behaviors.same();
        });
  }

  private static Behavior<Numbered> sink(SpawnContext spawn, String unused) {
    return Behaviors.receiveMessage(
        message -> {
          spawn.ports().send(message.source(), new Report(message.number(), spawn.startNumber()));
          return Behaviors.same();
        });
  }

  /** Sends a few numbers by name, and every third as a cast if a mesh is given. */
  void sendTo(ActorId sink, Optional<ActorMesh<Numbered>> mesh) {
    for (int i = 0; i < 5 && sent - reports.size() < WINDOW; i++) {
      Numbered message = new Numbered(sent++, ports.id());
      if (mesh.isPresent() && sent % 3 == 0) {
        casts.set(message.number());
        mesh.get().cast(message);
      } else {
        ports.send(sink, message);
      }
    }
  }

  /** Returns true if the sink has reported from this incarnation, or the stream has failed. */
  boolean hasReached(long incarnation) {
    return !returned.isEmpty()
        || reports.stream().anyMatch(report -> report.incarnation() == incarnation);
  }

  /**
   * Reports of different incarnations may overtake each other, and a cast may overtake messages by
   * name that wait for the address of the successor.
   */
  void assertComplete() {
    Waiting.until("all reports", () -> reports.size() >= sent || !returned.isEmpty());
    assertThat(returned).isEmpty();
    List<Report> all =
        reports.stream().sorted(Comparator.comparingLong(Report::incarnation)).toList();
    int lastByName = -1;
    int last = -1;
    for (int i = 0; i < all.size(); i++) {
      int number = all.get(i).number();
      boolean isCast = casts.get(number);
      assertThat(number)
          .as("%s: %s", ports, all.subList(Math.max(0, i - 3), Math.min(all.size(), i + 8)))
          .isGreaterThan(isCast ? last : lastByName);
      lastByName = isCast ? lastByName : number;
      last = Math.max(last, number);
    }
    assertThat(all).hasSize(sent);
  }
}
