package io.rankmesh.cli.inspect;

import akka.Done;
import io.rankmesh.EventSubscription;
import io.rankmesh.Mesh;
import io.rankmesh.admin.SnapshotFilter;
import io.rankmesh.admin.WorldEvent;
import io.rankmesh.cli.client.Await;
import io.rankmesh.cli.client.Connection;
import io.rankmesh.cli.client.MeshCommand;
import io.rankmesh.cli.client.OutputWatch;
import io.rankmesh.internal.concurrent.Background;
import io.rankmesh.internal.time.WallClock;
import io.rankmesh.internal.view.EventView;
import io.rankmesh.internal.view.TextRenderer;
import io.rankmesh.topology.Labels;
import io.rankmesh.topology.WorldId;
import java.time.Duration;
import java.time.ZoneId;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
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
    Mesh mesh = connection.attach();
    time.ifPresent(limit -> Background.completeOnTimeout(done, Done.getInstance(), limit));
    try (OutputWatch stdout = new OutputWatch();
        EventSubscription events = Await.value(mesh.events(filter(), this::onEvent))) {
      stdout.whenPipeBroken().thenAccept(done::complete);
      Await.value(CompletableFuture.anyOf(done, events.whenTerminated()));
    }
    if (!done.isDone()) {
      log("mesh watch: the mesh has stopped");
    }
    return ExitCode.OK;
  }

  private void onEvent(WorldEvent event) {
    print(
        EventView.of(event, WallClock.now()),
        view -> TextRenderer.event(view, ZoneId.systemDefault()));
    if (out().checkError()) {
      done.complete(Done.getInstance());
    }
  }
}
