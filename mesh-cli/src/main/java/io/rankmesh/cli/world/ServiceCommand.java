package io.rankmesh.cli.world;

import akka.Done;
import io.rankmesh.Mesh;
import io.rankmesh.MeshAdmin;
import io.rankmesh.MeshException;
import io.rankmesh.cli.client.Await;
import io.rankmesh.cli.client.Connection;
import io.rankmesh.cli.client.MeshCommand;
import io.rankmesh.cli.options.Arguments;
import io.rankmesh.internal.time.AwakeClock;
import io.rankmesh.service.ServiceStatus;
import io.rankmesh.topology.WorldId;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code mesh service}: the commands that only services have. */
@Command(
    name = "service",
    description = "Changes the number of replicas of a service.",
    subcommands = ServiceCommand.Scale.class)
public final class ServiceCommand {
  /** {@code mesh service scale}. */
  @Command(
      name = "scale",
      description = {
        "Sets the number of replicas of a service's shards, and waits until that many serve.",
        "The number overrides the declared one until --reset, or until a release declares it. Ctrl-C interrupts the command, not the change."
      },
      exitCodeList = {
        "0:The shards have their replicas.",
        "1:The number was refused, or it is set but a replica has no place or fails.",
        "2:The command line is invalid."
      })
  static final class Scale extends MeshCommand {
    private static final Duration POLL = Duration.ofMillis(250);

    /** A wait is described again after this many polls, even if nothing has changed. */
    private static final int POLLS_PER_REMINDER = 120;

    private record Result(WorldId service, List<ServiceStatus.Shard> shards) {}

    @Parameters(index = "0", paramLabel = "SERVICE", description = "Name of the service.")
    private WorldId service;

    @Parameters(
        index = "1",
        arity = "0..1",
        paramLabel = "REPLICAS",
        description = "The number for each selected shard.",
        converter = Arguments.Count.class)
    private Optional<Integer> replicas = Optional.empty();

    @Option(
        names = "--shard",
        paramLabel = "N",
        description = "Change only this shard. Default: all shards.")
    private Optional<Integer> shard = Optional.empty();

    @Option(names = "--reset", description = "Return to the number that the nodes declare.")
    private boolean isReset;

    @Override
    protected void check() {
      if (isReset == replicas.isPresent()) {
        throw invalid("give either the number of replicas, or --reset");
      }
    }

    @Override
    protected int run(Connection connection) {
      Mesh mesh = connection.attach();
      Await.value(request(mesh.admin()));
      ScaleProgress progress = progress(mesh);
      String shown = "";
      for (int polls = 0; progress.isUnderWay(); polls++) {
        if (!progress.text().equals(shown) || polls % POLLS_PER_REMINDER == 0) {
          shown = progress.text();
          log(shown);
        }
        Await.value(AwakeClock.after(POLL));
        progress = progress(mesh);
      }
      if (!progress.obstacles().isEmpty()) {
        throw new MeshException(
            "service %s: the number is set, and applies as soon as it can, but %s"
                .formatted(service, String.join("; ", progress.obstacles())));
      }
      String text = progress.text();
      return print(new Result(service, progress.shards()), _ -> text);
    }

    private CompletableFuture<Done> request(MeshAdmin admin) {
      String name = service.name();
      if (shard.isPresent()) {
        return isReset
            ? admin.resetReplicasOfShard(name, shard.get())
            : admin.setReplicasOfShard(name, shard.get(), replicas.orElseThrow());
      }
      return isReset ? admin.resetReplicas(name) : admin.setReplicas(name, replicas.orElseThrow());
    }

    private ScaleProgress progress(Mesh mesh) {
      return ScaleProgress.of(find(mesh, List.of(service)).getFirst(), shard);
    }
  }
}
