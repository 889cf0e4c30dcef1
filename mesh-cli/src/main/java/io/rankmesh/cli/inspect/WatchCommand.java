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
import io.rankmesh.report.EventReport;
import io.rankmesh.topology.Labels;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code mesh watch}. */
@Command(
    name = "watch",
    description = {
      "Prints the current state of the worlds, then every event.",
      "Ends with Ctrl-C, or when the mesh has ended. With --json, prints one document per line."
    })
public final class WatchCommand extends MeshCommand {
  @Mixin private SnapshotCommand.Worlds worlds;

  @Option(names = "--for", paramLabel = "TIME", description = "End after this time.")
  private Optional<Duration> time = Optional.empty();

  private final CompletableFuture<Done> done = new CompletableFuture<>();

  @Override
  protected void check() {
    filter();
  }

  private SnapshotFilter filter() {
    return worlds.filter(this, Labels.none());
  }

  @Override
  protected int run(Connection connection) {
    Optional<Mesh> mesh = Optional.of(connection.attach());
    time.ifPresent(
        limit ->
            done.completeOnTimeout(Done.getInstance(), limit.toMillis(), TimeUnit.MILLISECONDS));
    try (OutputWatch stdout = new OutputWatch()) {
      stdout.whenUnread().thenAccept(done::complete);
      while (mesh.isPresent() && !watch(mesh.get())) {
        mesh = reattach(connection);
      }
    }
    if (mesh.isEmpty()) {
      log("mesh watch: the mesh no longer answers; it has ended or can't be reached");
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
    } catch (MeshException silence) {
      return done.isDone();
    }
  }

  private void onEvent(WorldEvent event) {
    print(EventReport.of(event, Instant.now().atZone(ZoneId.systemDefault())));
    if (out().checkError()) {
      done.complete(Done.getInstance());
    }
  }

  /**
   * Attaches again, because the control plane may be moving to another node. Gives up after a
   * timeout, or when no seed accepts connections.
   */
  private static Optional<Mesh> reattach(Connection connection) {
    Instant end = Instant.now().plus(connection.settings().getDuration("control-plane-timeout"));
    while (connection.isAnySeedListening() && Instant.now().isBefore(end)) {
      try {
        return Optional.of(connection.attach());
      } catch (MeshException noAnswer) {
        // Each attempt has its own timeout.
      }
    }
    return Optional.empty();
  }
}
