package io.rankmesh.it.comparison;

import akka.Done;
import akka.actor.typed.ActorSystem;
import io.rankmesh.ActorMesh;
import io.rankmesh.Mesh;
import io.rankmesh.actor.Status;
import io.rankmesh.it.comparison.Writers.Command;
import io.rankmesh.it.comparison.Writers.Kind;
import io.rankmesh.it.comparison.Writers.Stop;
import io.rankmesh.it.comparison.Writers.Write;
import io.rankmesh.service.ServiceSpec;
import io.rankmesh.testing.Waiting;
import io.rankmesh.topology.SliceName;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/** Runs each kind of writer as a service. */
final class ServiceApplication extends Application {
  /** The handles of the first node. */
  private final Map<Kind, ActorMesh<Command>> services = new ConcurrentHashMap<>();

  @Override
  void declare(ActorSystem<?> node, Kind kind) {
    var plain =
        ServiceSpec.of(
            kind.name(),
            "part=2",
            Command.class,
            spawn -> behavior(new Writer(kind, spawn.rank())));
    var spec = kind.needsStopMessage() ? plain.withStopMessage(new Stop()) : plain;
    services.putIfAbsent(kind, Mesh.get(node).service(spec));
  }

  @Override
  void cast(Writer writer, String value) {
    member(writer).cast(new Write(value, sender().ignoreRef()));
  }

  @Override
  CompletableFuture<Done> ask(Writer writer, String value) {
    // A planned stop waits only for asks with a timeout of up to 5 minutes. Test both cases.
    Duration timeout = Duration.ofMinutes(writer.rank() == 0 ? 20 : 5);
    return member(writer)
        .ask(Done.class, replyTo -> new Write(value, replyTo))
        .withTimeout(timeout)
        .one();
  }

  /** PA-33: the backlog of a persistent member stays in its mailbox, where nothing loses it. */
  @Override
  boolean buffers(Kind kind) {
    return kind.needsStopMessage();
  }

  @Override
  void restart(Kind kind) {
    Mesh.get(sender()).admin().restart(SliceName.parse(kind.name()));
  }

  /** A new node gets one rank at a time, but a requested restart makes a planned move urgent. */
  @Override
  void hurryMoves() {
    Waiting.until(
        "the first move", () -> Stream.of(Kind.values()).anyMatch(kind -> areStopping(kind, 1)));
    for (Kind kind : Kind.values()) {
      Mesh.get(sender()).admin().restart(SliceName.parse(kind.name() + "[0]"));
    }
  }

  @Override
  boolean areStopping(Kind kind, int count) {
    var statuses = Waiting.get(services.get(kind).status()).statuses().values();
    return Stream.of(0, 1)
            .filter(rank -> statuses.get(rank) instanceof Status.Stopping || isReplaced(kind, rank))
            .count()
        >= count;
  }

  /** A member that drops its backlog stops too quickly for its status to show it. */
  private boolean isReplaced(Kind kind, int rank) {
    return observer(new Writer(kind, rank)).taken.isEmpty();
  }

  private ActorMesh<Command> member(Writer writer) {
    return services.get(writer.kind()).at(writer.rank());
  }
}
