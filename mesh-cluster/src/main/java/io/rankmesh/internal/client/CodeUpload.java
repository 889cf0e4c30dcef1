package io.rankmesh.internal.client;

import akka.actor.ActorPath;
import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.PostStop;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import io.rankmesh.MeshException;
import io.rankmesh.WorldSpec;
import io.rankmesh.admin.CodeJar;
import io.rankmesh.admin.Environment;
import io.rankmesh.internal.code.ClassPathJars;
import io.rankmesh.internal.code.CodeAgent;
import io.rankmesh.internal.code.ManifestClassPath;
import io.rankmesh.internal.membership.NodeActors;
import io.rankmesh.protocol.Refusal;
import io.rankmesh.protocol.code.CodeMessage;
import io.rankmesh.protocol.code.CodeMessage.Keepers;
import io.rankmesh.protocol.code.CodeMessage.Kept;
import io.rankmesh.protocol.code.CodeMessage.Piece;
import io.rankmesh.protocol.time.Timers;
import io.rankmesh.topology.WorldUid;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Uploads the code of a world to the control plane nodes before the world is created.
 *
 * <p>All reachable nodes receive the code, so that the control plane can fail over at any time.
 * Each node requests the pieces that it lacks.
 */
public final class CodeUpload {
  /** Logs the progress of long transfers. {@code mesh run} shows it. */
  static final Logger PROGRESS = LoggerFactory.getLogger("io.rankmesh.progress");

  private static final long MEGABYTE = 1_000_000;

  private final ActorContext<Command> context;
  private final Timers<Command> timers;
  private final WorldSpec spec;
  private final ClassPathJars code;
  private final Duration idleTimeout;
  private final ControlPlaneClient client;
  private final CompletableFuture<WorldSpec> result;
  private final Set<ActorPath> kept = new HashSet<>();
  private List<ActorRef<CodeMessage>> keepers = List.of();
  private long requestedBytes;
  private long sentBytes;
  private long reportedBytes;

  private sealed interface Command {}

  private record Received(CodeMessage message) implements Command {}

  private record Found(Keepers keepers) implements Command {}

  private record Replied(Kept kept) implements Command {}

  private record Retry() implements Command {}

  private record TimedOut() implements Command {}

  /**
   * @param spec the specification with the code in its environment
   */
  private CodeUpload(
      ActorContext<Command> context,
      Timers<Command> timers,
      ControlPlaneClient client,
      WorldSpec spec,
      ClassPathJars code,
      CompletableFuture<WorldSpec> result) {
    this.context = context;
    this.timers = timers;
    this.spec = spec;
    this.code = code;
    this.idleTimeout = spec.timeout().orElse(client.settings().createWorldTimeout());
    this.result = result;
    this.client = client;
  }

  /**
   * Uploads the code of a world.
   *
   * @return the specification with the code in its environment; unchanged if the world has no code.
   *     Fails with {@link MeshException} if the code cannot be read or uploaded.
   */
  public static CompletableFuture<WorldSpec> send(ControlPlaneClient client, WorldSpec spec) {
    boolean isJvm = spec.environment() instanceof Environment.Jvm;
    List<Path> code = isJvm && spec.code().isEmpty() ? client.settings().code() : spec.code();
    if (code.isEmpty()) {
      return CompletableFuture.completedFuture(spec);
    }
    if (spec.environment() instanceof Environment.Local) {
      String why =
          "its procs run inside their hosts' JVMs, which cannot load shipped code; add jvm() to its"
              + " specification, or start the hosts with the code";
      return CompletableFuture.failedFuture(new MeshException("world " + spec.id() + ": " + why));
    }
    CompletableFuture<WorldSpec> sent = client.pending();
    client
        .system()
        .dispatchers()
        .lookup(CodeAgent.DISPATCHER)
        .execute(() -> start(client, spec, code, sent));
    return sent;
  }

  private static void start(
      ControlPlaneClient client,
      WorldSpec spec,
      List<Path> paths,
      CompletableFuture<WorldSpec> sent) {
    try {
      boolean isClassPath = spec.environment() instanceof Environment.Jvm;
      ClassPathJars code = ClassPathJars.of(isClassPath ? ManifestClassPath.expand(paths) : paths);
      try {
        WorldSpec ready = spec.environment(with(spec.environment(), code.jars()));
        Optional<Refusal> oversize =
            client.worldRequest(ready, WorldUid.NONE, Optional.empty()).oversize();
        if (oversize.isPresent()) {
          code.close();
          sent.completeExceptionally(new MeshException(oversize.get().toString()));
          return;
        }
        client
            .system()
            .systemActorOf(
                create(client, ready, code, sent),
                "mesh-code-upload-" + UUID.randomUUID(),
                CodeAgent.DISPATCHER);
      } catch (RuntimeException e) {
        code.close();
        throw e;
      }
    } catch (IOException | RuntimeException e) {
      sent.completeExceptionally(
          new MeshException(
              "world " + spec.id() + ": its code cannot be uploaded: " + e.getMessage()));
    }
  }

  private static Environment with(Environment environment, List<CodeJar> code) {
    return environment instanceof Environment.Jvm jvm
        ? new Environment.Jvm(jvm.options(), code, jvm.debuggedRank())
        : ((Environment.Exec) environment).files(code);
  }

  private static Behavior<Command> create(
      ControlPlaneClient client,
      WorldSpec spec,
      ClassPathJars code,
      CompletableFuture<WorldSpec> sent) {
    return Behaviors.setup(
        context ->
            Timers.withTimers(
                timers -> new CodeUpload(context, timers, client, spec, code, sent).start(client)));
  }

  private Behavior<Command> start(ControlPlaneClient client) {
    awaitProgress();
    timers.startTimerWithFixedDelay(
        Retry.class, new Retry(), Duration.ZERO, client.settings().retryInterval());
    return Behaviors.receive(Command.class)
        .onMessage(Retry.class, retry -> onRetry())
        .onMessage(Found.class, found -> onFound(found.keepers()))
        .onMessage(Replied.class, replied -> onReplied(replied.kept()))
        .onMessage(Received.class, received -> onMessage(received.message()))
        .onMessage(TimedOut.class, over -> fail(timeoutReason()))
        .onSignal(PostStop.class, signal -> onPostStop())
        .build();
  }

  private String timeoutReason() {
    return keepers.isEmpty()
        ? "it does not respond; is a node with role mesh-system running?"
        : "no progress for " + idleTimeout.toMillis() + " ms";
  }

  private void awaitProgress() {
    timers.startSingleTimer(new TimedOut(), idleTimeout);
  }

  /** Looks up the nodes again, because they can change during the upload. */
  private Behavior<Command> onRetry() {
    NodeActors.codeAgent(context.getSystem(), client.contact())
        .tell(new CodeMessage.FindKeepers(context.messageAdapter(Keepers.class, Found::new)));
    if (sentBytes > reportedBytes) {
      PROGRESS.info(
          "world {}: uploading its code to the control plane, {} of {} MB",
          spec.id(),
          sentBytes / MEGABYTE,
          requestedBytes / MEGABYTE);
      reportedBytes = sentBytes;
    }
    return Behaviors.same();
  }

  private Behavior<Command> onFound(Keepers found) {
    keepers = found.nodes();
    for (ActorRef<CodeMessage> keeper : keepers) {
      if (!kept.contains(keeper.path())) {
        keeper.tell(
            new CodeMessage.Keep(
                code.jars(),
                context.messageAdapter(CodeMessage.class, Received::new),
                context.messageAdapter(Kept.class, Replied::new)));
      }
    }
    return stopIfKept();
  }

  private Behavior<Command> onReplied(Kept reply) {
    if (reply.problem().isPresent()) {
      return fail(reply.problem().get());
    }
    kept.add(reply.keeper().path());
    awaitProgress();
    return stopIfKept();
  }

  private Behavior<Command> stopIfKept() {
    if (keepers.isEmpty() || !keepers.stream().map(ActorRef::path).allMatch(kept::contains)) {
      return Behaviors.same();
    }
    result.complete(spec);
    return Behaviors.stopped();
  }

  private Behavior<Command> onMessage(CodeMessage message) {
    if (message instanceof CodeMessage.Read read) {
      Piece piece = piece(read);
      read.replyTo().tell(piece);
      requestedBytes += read.offset() == 0 ? read.jar().bytes() : 0;
      sentBytes += piece.bytes().length;
      awaitProgress();
    }
    return Behaviors.same();
  }

  private Piece piece(CodeMessage.Read read) {
    try {
      return CodeAgent.piece(read, code.file(read.jar()));
    } catch (IOException e) {
      String problem = "the client can't read it: " + e;
      return new Piece(read.jar(), read.offset(), new byte[0], Optional.of(problem));
    }
  }

  private Behavior<Command> fail(String why) {
    result.completeExceptionally(
        new MeshException(
            "world " + spec.id() + ": its code cannot be uploaded to the control plane: " + why));
    return Behaviors.stopped();
  }

  private Behavior<Command> onPostStop() {
    try {
      code.close();
    } catch (IOException e) {
      context.getLog().warn("cannot delete a temporary jar: {}", e.toString());
    }
    return Behaviors.same();
  }
}
