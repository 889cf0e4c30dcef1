package io.rankmesh.internal.client;

import akka.actor.DeadLetterSuppression;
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
import io.rankmesh.internal.protocol.CodeMessage;
import io.rankmesh.internal.protocol.CodeMessage.Keepers;
import io.rankmesh.internal.protocol.CodeMessage.Kept;
import io.rankmesh.internal.protocol.CodeMessage.Piece;
import io.rankmesh.internal.settings.MeshProps;
import io.rankmesh.internal.shell.LoadOptions;
import io.rankmesh.internal.shell.NativeText;
import io.rankmesh.internal.shell.UserEnvironment;
import io.rankmesh.internal.time.Timers;
import io.rankmesh.internal.wire.TypedSelection;
import io.rankmesh.protocol.Refusal;
import io.rankmesh.topology.WorldUid;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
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
  private final Set<String> kept = new HashSet<>();
  private List<String> keepers = List.of();
  private long sentBytes;
  private long reportedBytes;

  private sealed interface Command extends DeadLetterSuppression {}

  private record Received(CodeMessage message) implements Command {}

  private record Found(Keepers keepers) implements Command {}

  private record Replied(Kept kept) implements Command {}

  private record Retry() implements Command {}

  private record TimedOut() implements Command {}

  /**
   * Creates the actor that uploads the code of one world.
   *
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
   * Uploads the code and the files of a world.
   *
   * @return the specification with the code, files and variables in its environment. Fails with
   *     {@link MeshException} if its procs can't use them, or they cannot be read or uploaded.
   */
  public static CompletableFuture<WorldSpec> send(ControlPlaneClient client, WorldSpec wanted) {
    WorldSpec spec = withDefaults(wanted, client.settings());
    Optional<String> refusal = refusal(spec);
    if (refusal.isPresent()) {
      return CompletableFuture.failedFuture(
          new MeshException("world " + spec.id() + ": " + refusal.get()));
    }
    if (spec.code().isEmpty() && spec.files().isEmpty()) {
      return CompletableFuture.completedFuture(complete(spec, List.of()));
    }
    CompletableFuture<WorldSpec> sent = client.pending();
    MeshProps.blockingExecutor(client.system()).execute(() -> start(client, spec, sent));
    return sent;
  }

  private static WorldSpec withDefaults(WorldSpec wanted, ClientSettings settings) {
    WorldSpec spec = wanted;
    if (spec.environment() instanceof Environment.Jvm && spec.code().isEmpty()) {
      spec = spec.withCode(settings.code().toArray(Path[]::new));
    }
    if (spec.environment() instanceof Environment.Jvm jvm && !settings.code().isEmpty()) {
      // The shipped code is that of this JVM, so it loads only with the same options.
      List<String> options = new ArrayList<>(LoadOptions.ofThisJvm());
      options.addAll(jvm.options());
      spec =
          spec.withEnvironment(
              new Environment.Jvm(
                  options,
                  jvm.classPath(),
                  jvm.debuggedRank(),
                  jvm.variables(),
                  jvm.files(),
                  jvm.procsPerJvm()));
    }
    for (Path file : settings.files()) {
      spec = spec.withFile(file);
    }
    for (String variable : settings.variables()) {
      String[] parts = variable.split("=", 2);
      String name = parts[0];
      String value = parts.length == 2 ? parts[1] : UserEnvironment.variables().get(name);
      if (value != null && !spec.variables().containsKey(name)) {
        spec = spec.withVariable(NativeText.toPortable(name), NativeText.toPortable(value));
      }
    }
    return spec;
  }

  private static Optional<String> refusal(WorldSpec spec) {
    if (spec.environment() instanceof Environment.Exec && !spec.code().isEmpty()) {
      return Optional.of("programs have no class path; ship their files with withFile(..)");
    }
    if (!(spec.environment() instanceof Environment.Local)) {
      return Optional.empty();
    }
    String why =
        "its procs run inside their hosts' JVMs, which cannot %s; add withJvmProcs() to its specification, or %s";
    if (!spec.code().isEmpty()) {
      return Optional.of(why.formatted("load shipped code", "start the hosts with the code"));
    }
    if (!spec.files().isEmpty()) {
      return Optional.of(
          why.formatted(
              "get the files " + spec.files(), "read them from a path that the hosts have"));
    }
    return spec.variables().isEmpty()
        ? Optional.empty()
        : Optional.of(
            why.formatted(
                "get the variables " + spec.variables().keySet(), "start the hosts with them"));
  }

  private static void start(
      ControlPlaneClient client, WorldSpec spec, CompletableFuture<WorldSpec> sent) {
    try {
      List<Path> paths = new ArrayList<>(ManifestClassPath.expand(spec.code()));
      paths.addAll(spec.files());
      ClassPathJars code = ClassPathJars.of(paths);
      try {
        WorldSpec ready = complete(spec, code.jars());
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
                MeshProps.BLOCKING);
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

  /**
   * Copies the world's class path, files and environment variables into the {@link Environment}
   * with which its procs start.
   *
   * @param shipped the class path, followed by the files
   */
  private static WorldSpec complete(WorldSpec spec, List<CodeJar> shipped) {
    int firstFile = shipped.size() - spec.files().size();
    List<CodeJar> files =
        spec.files().isEmpty()
            ? spec.environment().files()
            : shipped.subList(firstFile, shipped.size());
    if (spec.environment() instanceof Environment.Jvm jvm) {
      List<CodeJar> classPath = firstFile == 0 ? jvm.classPath() : shipped.subList(0, firstFile);
      Map<String, String> variables = new HashMap<>(jvm.variables());
      variables.putAll(spec.variables());
      return spec.withEnvironment(
          new Environment.Jvm(
              jvm.options(), classPath, jvm.debuggedRank(), variables, files, jvm.procsPerJvm()));
    }
    if (spec.environment() instanceof Environment.Exec program) {
      for (Map.Entry<String, String> variable : spec.variables().entrySet()) {
        program = program.withVariable(variable.getKey(), variable.getValue());
      }
      return spec.withEnvironment(program.withFiles(files));
    }
    return spec;
  }

  private static Behavior<Command> create(
      ControlPlaneClient client,
      WorldSpec spec,
      ClassPathJars code,
      CompletableFuture<WorldSpec> sent) {
    return Behaviors.setup(context ->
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

  /**
   * Looks up the control plane nodes again, because they can change during the upload, and logs the
   * progress.
   */
  private Behavior<Command> onRetry() {
    NodeActors.codeAgent(context.getSystem(), client.contact())
        .tell(new CodeMessage.FindKeepers(context.messageAdapter(Keepers.class, Found::new)));
    if (sentBytes > reportedBytes) {
      PROGRESS.info(
          "world {}: uploading its code to the control plane, {} MB so far",
          spec.id(),
          sentBytes / MEGABYTE);
      reportedBytes = sentBytes;
    }
    return Behaviors.same();
  }

  private Behavior<Command> onFound(Keepers found) {
    keepers = found.nodes();
    for (String keeper : keepers) {
      if (!kept.contains(keeper)) {
        new TypedSelection<CodeMessage>(context.getSystem(), keeper)
            .tell(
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
    kept.add(TypedSelection.pathOf(context.getSystem(), reply.keeper()));
    awaitProgress();
    return stopIfKept();
  }

  private Behavior<Command> stopIfKept() {
    if (keepers.isEmpty() || !kept.containsAll(keepers)) {
      return Behaviors.same();
    }
    result.complete(spec);
    return Behaviors.stopped();
  }

  private Behavior<Command> onMessage(CodeMessage message) {
    if (message instanceof CodeMessage.Read read) {
      Piece piece = piece(read);
      read.replyTo().tell(piece);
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
