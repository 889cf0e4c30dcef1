package io.rankmesh.cli.inspect;

import akka.Done;
import io.rankmesh.EventSubscription;
import io.rankmesh.Mesh;
import io.rankmesh.MeshException;
import io.rankmesh.admin.SnapshotFilter;
import io.rankmesh.admin.WorldEvent;
import io.rankmesh.cli.client.Await;
import io.rankmesh.cli.client.Connection;
import io.rankmesh.cli.client.MeshCommand;
import io.rankmesh.cli.client.OutputWatch;
import io.rankmesh.internal.view.EventView;
import io.rankmesh.internal.view.TextRenderer;
import io.rankmesh.protocol.time.AwakeClock;
import io.rankmesh.protocol.time.WallClock;
import io.rankmesh.topology.Labels;
import io.rankmesh.topology.WorldId;
import java.time.Duration;
import java.time.ZoneId;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Option;

/** {@code mesh watch}. */
@Command(
    name = "watch",
    description = {
      "Prints the current state of the worlds, then every event.",
      "Runs until the mesh stops or you press Ctrl-C."
    })
public final class WatchCommand extends MeshCommand {
  @Option(names = "--world", paramLabel = "NAME", description = "Show only this world. Repeatable.")
  private List<WorldId> worlds = List.of();

  @Option(
      names = "--label",
      paramLabel = "KEY=VALUE",
      description = "Show only worlds with this label. Repeatable.")
  private List<Labels> labels = List.of();

  @Option(names = "--for", paramLabel = "TIME", description = "Exit after this time, such as 10s.")
  private Optional<Duration> time = Optional.empty();

  private final CompletableFuture<Done> done = new CompletableFuture<>();

  @Override
  protected void check() {
    filter();
  }

  private SnapshotFilter filter() {
    return new SnapshotFilter(worlds, labels("--label", labels), Labels.none());
  }

  @Override
  protected int run(Connection connection) {
    Optional<Mesh> mesh = Optional.of(connection.attach());
    time.ifPresent(
        limit ->
            done.completeOnTimeout(Done.getInstance(), limit.toMillis(), TimeUnit.MILLISECONDS));
    try (OutputWatch stdout = new OutputWatch()) {
      stdout.whenPipeBroken().thenAccept(done::complete);
      while (mesh.isPresent() && !watch(mesh.get())) {
        mesh = reattach(connection);
      }
    }
    if (mesh.isEmpty()) {
      log("mesh watch: the mesh has stopped or is unreachable");
    }
    return ExitCode.OK;
  }

  /**
   * Prints events. Returns true when the command is complete, and false when the connection to the
   * control plane is lost.
   */
  private boolean watch(Mesh mesh) {
    try (EventSubscription events = Await.value(mesh.events(filter(), this::onEvent))) {
      Await.value(
          CompletableFuture.anyOf(done.copy(), events.whenTerminated().toCompletableFuture()));
      return true;
    } catch (MeshException lost) {
      return done.isDone();
    }
  }

  private void onEvent(WorldEvent event) {
    print(
        EventView.of(event, WallClock.now()),
        view -> TextRenderer.event(view, ZoneId.systemDefault()));
    if (out().checkError()) {
      done.complete(Done.getInstance());
    }
  }

  /**
   * Reattaches, because the control plane may be moving to another node. Gives up after a timeout,
   * or when no seed accepts connections.
   */
  private static Optional<Mesh> reattach(Connection connection) {
    long deadline =
        AwakeClock.nanos() + connection.settings().getDuration("control-plane-timeout").toNanos();
    while (connection.isAnySeedListening() && AwakeClock.nanos() - deadline < 0) {
      try {
        return Optional.of(connection.attach());
      } catch (MeshException noReply) {
        // Each attempt has its own timeout.
      }
    }
    return Optional.empty();
  }
}
