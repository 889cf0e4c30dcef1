package io.rankmesh;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Behaviors;
import io.rankmesh.actor.ActorType;
import io.rankmesh.actor.FailureCause.ProcLost;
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
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Numbers that one actor sends to another, which reports each to it. Thread-safe. */
final class NumberStream {
  static final ActorType<Report, String> SOURCE =
      ActorType.of("number-source", Report.class, String.class, NumberStream::source);
  static final ActorType<Message, String> SINK =
      ActorType.of("number-sink", Message.class, String.class, NumberStream::sink);

  /** The streams of the sources in this JVM. */
  static final Map<ProcId, NumberStream> ALL = new ConcurrentHashMap<>();

  /** Keeps the backlog within the limits of a link. */
  private static final int WINDOW = 2000;

  private final Ports ports;
  private final Queue<Report> reports = new ConcurrentLinkedQueue<>();
  private final Queue<Undeliverable> returned = new ConcurrentLinkedQueue<>();
  private final Map<Integer, Reply<Integer>> replies = new ConcurrentHashMap<>();
  private final BitSet byName = new BitSet();
  private int sent;
  private int asked;

  sealed interface Message extends MeshSerializable {}

  record Numbered(int number, ActorId source) implements Message {}

  record Asked(Numbered numbered, ActorRef<Integer> replyTo) implements Message {}

  record Report(int number, long incarnation) implements MeshSerializable {}

  private NumberStream(Ports ports) {
    this.ports = ports;
  }

  private static Behavior<Report> source(SpawnContext spawn, String unused) {
    NumberStream stream = new NumberStream(spawn.ports());
    ALL.put(spawn.proc(), stream);
    return Behaviors.setup(context -> {
      spawn.ports().onReturned(context.spawnAnonymous(addTo(stream.returned)));
      return addTo(stream.reports);
    });
  }

  private static <M> Behavior<M> addTo(Queue<M> queue) {
    return Behaviors.receiveMessage(message -> {
      queue.add(message);
      return Behaviors.same();
    });
  }

  private static Behavior<Message> sink(SpawnContext spawn, String unused) {
    return Behaviors.receiveMessage(message -> {
      Numbered numbered = message instanceof Asked ask ? ask.numbered() : (Numbered) message;
      spawn.ports().send(numbered.source(), new Report(numbered.number(), spawn.incarnation()));
      if (message instanceof Asked ask) {
        ask.replyTo().tell(numbered.number());
      }
      return Behaviors.same();
    });
  }

  /** Sends a number by name. */
  synchronized void sendTo(ActorId sink) {
    if (hasRoom()) {
      byName.set(sent);
      ports.send(sink, next());
    }
  }

  /** Casts a number to the only member of a mesh, and asks it with the next one. */
  synchronized void sendTo(ActorMesh<Message> sink) {
    if (hasRoom()) {
      sink.withReturnHandler(returned::add).cast(next());
      Numbered numbered = next();
      asked++;
      sink.ask(Integer.class, replyTo -> new Asked(numbered, replyTo))
          .gather()
          .thenAccept(gathered -> replies.put(numbered.number(), gathered.replies().get(0)));
    }
  }

  private Numbered next() {
    return new Numbered(sent++, ports.id());
  }

  private boolean hasRoom() {
    return sent - outcomes().count() < WINDOW;
  }

  /** Returns the numbers that were handled or have come back. */
  private IntStream outcomes() {
    return Stream.of(
            reports.stream().map(Report::number),
            returned.stream().map(back -> ((Numbered) back.message()).number()),
            replies.keySet().stream()
                .filter(number -> replies.get(number) instanceof Reply.Failure))
        .flatMapToInt(numbers -> numbers.mapToInt(Integer::intValue));
  }

  /** Returns true if the sink has reported from this incarnation. */
  boolean hasReached(long incarnation) {
    return reports.stream().anyMatch(report -> report.incarnation() == incarnation);
  }

  /**
   * Asserts that each number was handled once and in order, or was sent by name and came back for a
   * planned change.
   */
  synchronized void assertComplete() {
    Waiting.until("all outcomes", () -> outcomes().count() >= sent && replies.size() == asked);
    assertThat(returned.stream().map(Undeliverable::cause).distinct())
        .allMatch(why -> why instanceof ProcLost lost && lost.isPlanned());
    assertThat(returned).allMatch(back -> byName.get(((Numbered) back.message()).number()));
    assertThat(replies.values()).noneMatch(Reply.Failure.class::isInstance);
    assertThat(outcomes().sorted().toArray()).isEqualTo(IntStream.range(0, sent).toArray());
    assertOrdered();
  }

  /**
   * Reports of different incarnations may overtake each other, and so may casts and messages by
   * name, which wait for different things.
   */
  private void assertOrdered() {
    List<Report> all =
        reports.stream().sorted(Comparator.comparingLong(Report::incarnation)).toList();
    int lastByName = -1;
    int last = -1;
    for (int i = 0; i < all.size(); i++) {
      int number = all.get(i).number();
      assertThat(number)
          .as("%s: %s", ports, all.subList(Math.max(0, i - 3), Math.min(all.size(), i + 8)))
          .isGreaterThan(byName.get(number) ? lastByName : last);
      lastByName = byName.get(number) ? number : lastByName;
      last = byName.get(number) ? last : number;
    }
  }
}
