package io.rankmesh.internal.client;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Behaviors;
import io.rankmesh.MeshException;
import io.rankmesh.admin.CodeJar;
import io.rankmesh.internal.code.CodeAgent;
import io.rankmesh.internal.code.CodeSettings;
import io.rankmesh.internal.concurrent.Futures;
import io.rankmesh.internal.error.Throwables;
import io.rankmesh.internal.membership.NodeActors;
import io.rankmesh.internal.protocol.CodeMessage;
import io.rankmesh.internal.protocol.MessageAdapters;
import io.rankmesh.internal.protocol.WorldRecord;
import io.rankmesh.internal.settings.MeshProps;
import io.rankmesh.internal.store.Backups;
import io.rankmesh.internal.store.StoreDirectory;
import io.rankmesh.internal.time.WallClock;
import io.rankmesh.internal.wire.PayloadCodec;
import io.rankmesh.protocol.system.SystemMessage;
import io.rankmesh.protocol.system.SystemMessage.Records;
import io.rankmesh.topology.WorldId;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Reads the records of a running mesh, downloads the code of its worlds, and writes a backup. */
public final class BackupRequest {
  private final ControlPlaneClient client;
  private final ActorSystem<?> system;
  private final Path file;

  /**
   * The {@link CodeAgent}s of the control plane nodes, from which the worlds' jars are downloaded.
   */
  private volatile List<String> keepers = List.of();

  private sealed interface Command {}

  private record Search() implements Command {}

  private record Found(CodeMessage.Keepers keepers) implements Command {}

  private record Stop() implements Command {}

  private BackupRequest(ControlPlaneClient client, Path file) {
    this.client = client;
    this.system = client.system();
    this.file = file;
  }

  /** Completes with the worlds in the backup, or fails with {@link MeshException}. */
  public static CompletableFuture<List<WorldId>> send(ControlPlaneClient client, Path file) {
    return client
        .request(
            new RetriedRequest.Request<>(
                "the request for a backup",
                Records.class,
                client.settings().controlPlaneTimeout(),
                SystemMessage.Backup::new))
        .thenCompose(new BackupRequest(client, file)::onRecords);
  }

  private CompletableFuture<List<WorldId>> onRecords(Records records) {
    List<WorldRecord> worlds =
        records.worlds().stream()
            .map(it -> new PayloadCodec(client.system()).decode(it, WorldRecord.class))
            .toList();
    List<CodeJar> code = Backups.code(worlds);
    CompletableFuture<List<Path>> jars = client.pending();
    ActorRef<Command> download = client.start(download(code, jars), "backup");
    return Futures.always(
            jars.thenApplyAsync(
                files -> write(records, worlds, files), MeshProps.blockingExecutor(system)),
            () -> download.tell(new Stop()))
        .exceptionally(failure -> {
          throw new MeshException("backup %s: %s".formatted(file, Throwables.message(failure)));
        });
  }

  /**
   * Returns an actor that downloads the jars into the user's cache. The cache keeps them until the
   * actor stops.
   */
  private Behavior<Command> download(List<CodeJar> code, CompletableFuture<List<Path>> jars) {
    CodeAgent.Load load = new CodeAgent.Load(file, code, text -> {}, jars);
    Behavior<CodeAgent.Command> agent =
        CodeAgent.create(
            CodeSettings.from(system.settings().config()), WallClock::now, () -> keepers);
    MessageAdapters<Command> adapters = new MessageAdapters<>();
    Behavior<Command> behavior =
        Behaviors.setup(context ->
            Behaviors.withTimers(timers -> {
              timers.startTimerWithFixedDelay(
                  new Search(), Duration.ZERO, client.settings().retryInterval());
              ActorRef<CodeAgent.Command> loader = context.spawn(agent, "code", MeshProps.BLOCKING);
              loader.tell(load);
              ActorRef<CodeMessage.Keepers> replyTo =
                  adapters.add(context.getSelf(), CodeMessage.Keepers.class, Found::new);
              return Behaviors.receive(Command.class)
                  .onMessage(Search.class, search -> onSearch(replyTo))
                  .onMessage(
                      Found.class, found -> onFound(found.keepers(), () -> loader.tell(load)))
                  .onMessage(Stop.class, stop -> Behaviors.stopped())
                  .build();
            }));
    return adapters.around(behavior);
  }

  private Behavior<Command> onSearch(ActorRef<CodeMessage.Keepers> replyTo) {
    NodeActors.codeAgent(system, client.contact()).tell(new CodeMessage.FindKeepers(replyTo));
    return Behaviors.same();
  }

  private Behavior<Command> onFound(CodeMessage.Keepers found, Runnable loadAgain) {
    if (!found.nodes().equals(keepers)) {
      keepers = found.nodes();
      loadAgain.run();
    }
    return Behaviors.same();
  }

  private List<WorldId> write(Records records, List<WorldRecord> worlds, List<Path> jars) {
    try {
      new Backups(system).write(file, records.mesh(), records.epoch(), worlds, jars);
    } catch (IOException e) {
      throw new MeshException("can't be written: " + StoreDirectory.reason(e));
    }
    return worlds.stream()
        .filter(WorldRecord.Created.class::isInstance)
        .map(WorldRecord::world)
        .sorted()
        .toList();
  }
}
