package io.rankmesh.internal.host;

import static java.util.Objects.requireNonNull;

import akka.actor.ActorSystem;
import akka.actor.AddressFromURIString;
import akka.actor.typed.ActorRef;
import akka.actor.typed.javadsl.ActorContext;
import com.typesafe.config.Config;
import io.rankmesh.admin.CodeJar;
import io.rankmesh.admin.Environment;
import io.rankmesh.admin.Environment.Exec;
import io.rankmesh.admin.ProcExit;
import io.rankmesh.admin.ProcExit.Outcome;
import io.rankmesh.agent.ProcAgent;
import io.rankmesh.internal.code.ApplicationClassPath;
import io.rankmesh.internal.code.CodeAgent;
import io.rankmesh.internal.code.CodePolicy;
import io.rankmesh.internal.code.CodeSettings;
import io.rankmesh.internal.code.ProgramFiles;
import io.rankmesh.internal.code.RankDirectory;
import io.rankmesh.internal.concurrent.Futures;
import io.rankmesh.internal.error.Throwables;
import io.rankmesh.internal.host.HostAgentCommand.ChildExited;
import io.rankmesh.internal.host.HostAgentCommand.ChildLaunched;
import io.rankmesh.internal.host.RunningChild.LocalChild;
import io.rankmesh.internal.host.RunningChild.ProcessChild;
import io.rankmesh.internal.host.core.SpawnPlanner.Launch;
import io.rankmesh.internal.host.outputstore.OutputStore;
import io.rankmesh.internal.os.Platform;
import io.rankmesh.internal.os.Signals;
import io.rankmesh.internal.os.TemporaryFiles;
import io.rankmesh.internal.proc.ProcSetup;
import io.rankmesh.internal.proc.service.MemberSetup;
import io.rankmesh.internal.settings.Addresses;
import io.rankmesh.internal.settings.DebugTarget;
import io.rankmesh.internal.settings.MeshProps;
import io.rankmesh.internal.shell.CommandException;
import io.rankmesh.internal.shell.JvmOptions;
import io.rankmesh.internal.shell.NativeText;
import io.rankmesh.internal.shell.NestedJars;
import io.rankmesh.internal.shell.UserEnvironment;
import io.rankmesh.internal.subprocess.ChildProcess;
import io.rankmesh.internal.subprocess.LeasePeriod;
import io.rankmesh.internal.subprocess.ProcLauncher;
import io.rankmesh.internal.subprocess.ProgramLauncher;
import io.rankmesh.internal.subprocess.environment.JvmCommand;
import io.rankmesh.internal.subprocess.environment.ProcConfig;
import io.rankmesh.internal.subprocess.environment.ProcEnvironment;
import io.rankmesh.internal.subprocess.environment.ProgramEnvironment;
import io.rankmesh.internal.subprocess.pipes.ProcessOutput;
import io.rankmesh.internal.time.WallClock;
import io.rankmesh.protocol.Epoch;
import io.rankmesh.protocol.host.ClusterNode;
import io.rankmesh.protocol.host.HostMessage;
import io.rankmesh.protocol.proc.ProcMessage;
import io.rankmesh.protocol.system.HostReport.ProcLoading;
import io.rankmesh.protocol.system.HostReport.ProcWarning;
import io.rankmesh.protocol.system.SystemMessage;
import io.rankmesh.topology.Incarnation;
import io.rankmesh.topology.ProcId;
import io.rankmesh.topology.ProcIncarnation;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.stream.Stream;

/**
 * Starts the procs of a host, as agents in its own JVM or as processes. The host's agent receives
 * the result as {@link ChildLaunched} or {@link ChildExited}.
 */
final class ChildLauncher {
  private static final String TMPDIR_OPTION = "-Djava.io.tmpdir=";
  private static final ProcExit ABANDONED =
      new ProcExit(
          new Outcome.Abandoned(), List.of("one of its actors does not release its thread"));

  private final ActorContext<HostAgentCommand> context;
  private final ActorRef<HostMessage> hostAgent;
  private final HostSetup setup;
  private final ActorRef<SystemMessage> controlPlane;
  private final ProcLauncher processes;
  private final ProgramLauncher programs;
  private final HostHealth health;
  private final ProcConfig config;
  private final ApplicationClassPath ownCode;
  private final List<Path> rankDirectories;
  private final LeasedProcs leased;
  private final OutputStore outputs;
  private final StartLimiter starts;
  private final Executor blocking;

  /** The first proc of each JVM that has neither joined nor exited. */
  private final Set<ProcIncarnation> booting = ConcurrentHashMap.newKeySet();

  private final boolean isOnLoopback;

  /**
   * @param controlPlane the {@link ControlPlaneBatcher}
   */
  ChildLauncher(
      ActorContext<HostAgentCommand> context,
      ActorRef<HostMessage> hostAgent,
      HostSetup setup,
      ActorRef<SystemMessage> controlPlane,
      LeasedProcs leased,
      OutputStore outputs) {
    this.context = context;
    this.hostAgent = hostAgent;
    this.setup = setup;
    this.controlPlane = controlPlane;
    this.leased = leased;
    this.outputs = outputs;
    this.blocking = MeshProps.blockingExecutor(context.getSystem());
    this.processes =
        new ProcLauncher(setup.settings().outputTimeout(), setup.settings().stderrTailLines());
    String address = AddressFromURIString.parse(setup.node()).host().get();
    this.isOnLoopback = Addresses.listensOnLoopback(context.getSystem().settings().config());

    this.programs = new ProgramLauncher(processes, address, blocking);
    this.starts = new StartLimiter(setup.settings().concurrentStarts());
    Config settings = context.getSystem().settings().config();
    this.config = new ProcConfig(settings);
    this.rankDirectories = CodeSettings.rankDirectories(settings, System.getenv());
    this.health =
        new HostHealth(
            setup.node(),
            processes,
            config,
            Path.of(System.getProperty("java.home"), "bin", "java"));
    this.ownCode =
        new ApplicationClassPath(
            context.getSystem().dynamicAccess().classLoader(),
            new NestedJars(CodeSettings.from(settings).cache()));
  }

  /**
   * Starts a LOCAL proc.
   *
   * @param epoch the epoch of the newest known control plane; the proc ignores older ones
   * @param service the service whose member the proc runs, if its world is one
   */
  LocalChild startLocal(
      Launch launch, int localRank, Epoch epoch, Optional<MemberSetup<?>> service) {
    ProcIncarnation proc = launch.proc();
    ActorRef<HostAgentCommand> host = context.getSelf();
    host.tell(new ChildLaunched(proc, setup.pid(), Optional.empty()));
    ActorRef<ProcMessage> agent =
        startAgent(
            proc,
            localRank,
            setup.pid(),
            launch.isPlannedRestart(),
            epoch,
            service,
            code -> host.tell(exited(proc, new Outcome.Exited(code))));
    return new LocalChild(
        agent,
        () -> {
          context.stop(agent);
          host.tell(new ChildExited(proc, ABANDONED));
        });
  }

  /**
   * Starts the agent of a proc in this JVM. The agent joins the control plane.
   *
   * @param pid process of the proc
   * @param onTerminated called with the exit code when the agent has terminated
   */
  private ActorRef<ProcMessage> startAgent(
      ProcIncarnation proc,
      int localRank,
      long pid,
      boolean isPlannedRestart,
      Epoch epoch,
      Optional<MemberSetup<?>> service,
      IntConsumer onTerminated) {
    ProcSetup procSetup =
        new ProcSetup(
            proc.id(),
            localRank,
            setup.procSettings().mode(),
            new Incarnation(proc.incarnation(), setup.incarnation().nodeUid()),
            setup.node(),
            host(),
            pid,
            setup.settings().labels(),
            setup.actorTypes(),
            isPlannedRestart,
            Optional.of(hostAgent),
            controlPlane,
            setup.procSettings(),
            WallClock::now,
            setup.clock(),
            onTerminated);
    Optional<LeasePeriod> period = leased.period(proc);
    BooleanSupplier mayRun = period.isPresent() ? period.get()::isHeld : () -> true;
    ActorRef<ProcMessage> agent =
        context.spawn(
            ProcAgent.create(procSetup, epoch, mayRun, service), proc.agentName(), MeshProps.AGENT);
    context.watchWith(agent, new HostAgentCommand.AgentTerminated(proc));
    return agent;
  }

  /**
   * Starts the agent of a program whose process is running. The program is terminated when its
   * agent stops.
   */
  ProcessChild startAgent(ProcIncarnation proc, int localRank, ProcessChild program, Epoch epoch) {
    long pid = program.launched().join().pid();
    ActorRef<ProcMessage> agent =
        startAgent(proc, localRank, pid, false, epoch, Optional.empty(), code -> {});
    return new ProcessChild(
        program.code(),
        program.launched(),
        program.exit(),
        program.blocking(),
        program.input(),
        Optional.of(agent));
  }

  /** Returns whether all hosts of the mesh must be on this machine. */
  boolean isOnLoopback() {
    return isOnLoopback;
  }

  HostHealth health() {
    return health;
  }

  ProgramLauncher programs() {
    return programs;
  }

  /**
   * Starts the process of one proc, or the JVM that several share.
   *
   * @param localRanks the local rank of each proc, in the order of the launches
   */
  ProcessChild startProcess(
      List<Launch> launches, Map<ProcId, Integer> localRanks, Allocation allocation) {
    Launch launch = launches.get(0);
    ProcessOutput output = outputs.begin(launch);
    launches.stream().skip(1).forEach(other -> output.addOutputOf(outputs.begin(other)));
    ProcIncarnation proc = launch.proc();
    if (!launch.isProgram()) {
      booting.add(proc);
    }
    CompletableFuture<List<Path>> admitted =
        authorize(launch, allocation)
            .thenCompose(authorized -> code(launch))
            .thenCompose(jars ->
                acquirePermit(launch).thenCompose(now -> admission(launch)).thenApply(now -> jars));
    // Load the code again: the cache may have been deleted while the proc waited to start.
    CompletableFuture<List<Path>> code = admitted.thenCompose(earlier -> code(launch));
    Futures.always(code, () -> admitted.cancel(false));
    CompletableFuture<Optional<RankDirectory>> directory =
        code.thenApplyAsync(jars -> copyFiles(launch, jars), blocking);
    CompletableFuture<ChildProcess> launched =
        directory.thenCombineAsync(
            code,
            (copies, jars) -> launchNow(launches, jars, copies, localRanks, allocation, output),
            blocking);
    launched.whenComplete((process, failure) -> {
      if (failure != null) {
        output.close();
      }
    });
    CompletableFuture<ProcExit> exit = launched.thenCompose(process -> exitOf(proc, process));
    if (!launch.environment().files().isEmpty()) {
      exit =
          Futures.always(
              exit,
              () -> directory.thenAccept(copies -> deleteCopies(proc, copies.orElseThrow())),
              blocking);
    }
    exit =
        Futures.always(
            exit,
            () -> {
              allocation.release(launches);
              setup.code().tell(new CodeAgent.Release(proc));
            });
    ActorRef<HostAgentCommand> host = context.getSelf();
    launched
        .<HostAgentCommand>thenApply(
            process -> new ChildLaunched(proc, process.pid(), Optional.of(process)))
        .exceptionallyCompose(failure ->
            notStarted(launch, Throwables.unwrap(failure), !code.isCompletedExceptionally())
                .thenApply(end -> new ChildExited(proc, end)))
        .thenAccept(host::tell);
    return new ProcessChild(
        code, launched, exit, blocking, new ProgramInput(launched), Optional.empty());
  }

  /**
   * Returns the exit to report for a process. If a JVM has exited before joining and the host turns
   * out to be broken, the exit blames the host. Any warning about killed orphan processes is sent
   * first, because clients may stop listening after the exit.
   */
  private CompletionStage<ProcExit> exitOf(ProcIncarnation proc, ChildProcess process) {
    return process
        .exit()
        .thenCompose(exit -> {
          process.orphanWarning().ifPresent(text -> warn(proc, text));
          return booting.contains(proc) && exit.at().isPresent()
              ? health.explain(true, exit)
              : CompletableFuture.completedFuture(exit);
        });
  }

  private void warn(ProcIncarnation proc, String warning) {
    controlPlane.tell(new ProcWarning(proc.id(), proc.incarnation(), warning));
  }

  /**
   * Waits until a JVM may start. Programs are not throttled: they are small, or need all ranks at
   * once. Nor is a JVM that waits for a debugger, which would hold up the others.
   */
  private CompletableFuture<Void> acquirePermit(Launch launch) {
    boolean joinsInTime = !setup.settings().procStartTimeout().isZero();
    if (!joinsInTime || launch.isProgram() || launch.isDebugged()) {
      return CompletableFuture.completedFuture(null);
    }
    CompletableFuture<Void> permit = starts.acquire(launch.proc());
    if (!permit.isDone()) {
      reportWaiting(launch.proc());
    }
    return permit;
  }

  /** Waits until the host holds its lease, if the proc needs it. */
  private CompletableFuture<?> admission(Launch launch) {
    return launch.isLeased()
        ? leased.admit(launch.proc())
        : CompletableFuture.completedFuture(null);
  }

  private void reportWaiting(ProcIncarnation proc) {
    String text = "is waiting for other procs on its host to start";
    controlPlane.tell(new ProcLoading(proc.id(), proc.incarnation(), text));
  }

  /** Releases the start permit of a proc that has joined or exited. */
  void releasePermit(ProcIncarnation proc) {
    booting.remove(proc);
    starts.release(proc).ifPresent(this::reportWaiting);
  }

  /** Fails unless the host may run the proc, and has room for it. */
  private CompletableFuture<Void> authorize(Launch launch, Allocation allocation) {
    if (Platform.IS_WINDOWS) {
      return CompletableFuture.failedFuture(
          new IOException(
              "a host on Windows can't run JVM procs or programs; use local procs, or a host on"
                  + " Linux, macOS or WSL"));
    }
    ActorSystem.Settings host = context.getSystem().classicSystem().settings();
    return CompletableFuture.runAsync(
        () -> {
          try {
            Optional<String> refusal =
                CodePolicy.refusal(host, ownCode, launch.environment()).or(allocation::refusal);
            if (refusal.isPresent()) {
              throw new IOException(refusal.get());
            }
          } catch (IOException e) {
            throw new CompletionException(e);
          }
        },
        launch.environment().code().isEmpty() ? Runnable::run : blocking);
  }

  /** Loads the jars or files of the proc's world, which are in use until the proc has exited. */
  private CompletableFuture<List<Path>> code(Launch launch) {
    List<CodeJar> wanted = launch.environment().code();
    if (wanted.isEmpty()) {
      return CompletableFuture.completedFuture(List.of());
    }
    ProcIncarnation proc = launch.proc();
    Consumer<String> progress =
        text -> controlPlane.tell(new ProcLoading(proc.id(), proc.incarnation(), text));
    CompletableFuture<List<Path>> jars = new CompletableFuture<>();
    setup.code().tell(new CodeAgent.Load(proc, wanted, progress, jars));
    return jars;
  }

  /** Creates the directory of a process whose world has files. Blocks while it copies them. */
  private Optional<RankDirectory> copyFiles(Launch launch, List<Path> code) {
    List<CodeJar> files = launch.environment().files();
    if (files.isEmpty()) {
      return Optional.empty();
    }
    List<Path> stored = code.subList(code.size() - files.size(), code.size());
    try {
      return Optional.of(
          RankDirectory.create(launch.proc(), files, stored, rankDirectories, WallClock.now()));
    } catch (IOException e) {
      throw new CompletionException(e);
    }
  }

  /** Says where the results of a process are, before its exit makes clients stop listening. */
  private void deleteCopies(ProcIncarnation proc, RankDirectory directory) {
    String left = directory.deleteCopies();
    if (!left.isEmpty()) {
      String host = Addresses.hostAndPort(setup.node());
      warn(proc, "has left %s in %s on host %s".formatted(left, directory.path(), host));
    }
  }

  /** Launches a process. Blocks while it reads and writes files. */
  private ChildProcess launchNow(
      List<Launch> launches,
      List<Path> jars,
      Optional<RankDirectory> rankDirectory,
      Map<ProcId, Integer> localRanks,
      Allocation allocation,
      ProcessOutput output) {
    Launch launch = launches.get(0);
    ProcId proc = launch.proc().id();
    int localRank = requireNonNull(localRanks.get(proc));
    Optional<LeasePeriod> period = leased.period(launch.proc());
    Map<String, String> variables = new HashMap<>();
    List<String> command = new ArrayList<>();
    int firstFile = jars.size() - launch.environment().files().size();
    Optional<String> copies = rankDirectory.map(directory -> directory.path().toString());
    try {
      if (launch.environment() instanceof Exec program) {
        Optional<String> directory =
            copies.or(() -> program.directory().map(NativeText::fromPortable));
        Optional<ProgramEnvironment> group =
            launch
                .group()
                .map(rendezvous ->
                    new ProgramEnvironment(proc.rank(), launch.shape(), localRank, rendezvous));
        return programs.launch(
            proc, program, directory, group, identity(launch, localRank), output, period);
      }
      if (launch.environment() instanceof Environment.Jvm world) {
        command = jvm(world, jars.subList(0, firstFile), allocation, variables);
        variables.put(ProcEnvironment.JVM_RANKS, ProcEnvironment.text(localRanks));
        variables.put(ProgramFiles.DIRECTORY, copies.orElse(""));
      }
      if (launch.isDebugged()) {
        command.add(1, DebugTarget.JVM_OPTION);
      }
      variables.putAll(identity(launch, localRank));
      return processes.launch(proc, command, variables, Optional.empty(), output, period);
    } catch (IOException e) {
      throw new CompletionException(e);
    }
  }

  /** Returns the command line of a JVM, and adds the variables that it needs. */
  private List<String> jvm(
      Environment.Jvm world, List<Path> jars, Allocation allocation, Map<String, String> variables)
      throws IOException {
    // The jars come last, so that the class data archive of the host still fits.
    List<Path> classPath = Stream.concat(ownCode.files().stream(), jars.stream()).toList();
    JvmCommand jvm = setup.settings().jvmCommand(classPath, setup.procMain());
    variables.putAll(JvmOptions.withoutAgents(UserEnvironment.variables()));
    variables.putAll(UserEnvironment.forJvms());
    world
        .variables()
        .forEach((name, value) ->
            variables.put(NativeText.fromPortable(name), NativeText.fromPortable(value)));
    variables.put(ProcConfig.FILE, config.file().toString());
    variables.put(ProcConfig.HAS_CODE, Boolean.toString(!jars.isEmpty()));
    variables.putAll(Signals.FREE_USR2);

    List<String> command =
        new ArrayList<>(
            jvm.sizedFor(
                    allocation.heapPercentage(),
                    allocation.jvms(),
                    Runtime.getRuntime().availableProcessors())
                .command(world.options(), variables));
    // Pass on TMPDIR only if the JVM options in the environment don't set the temporary
    // directory, because an option on the command line would override theirs.
    if (!JvmOptions.in(variables).contains(TMPDIR_OPTION)) {
      Map<String, String> all = new HashMap<>(UserEnvironment.variables());
      all.putAll(variables);
      TemporaryFiles.chosenBy(all).ifPresent(path -> command.add(1, TMPDIR_OPTION + path));
    }
    return command;
  }

  private ClusterNode host() {
    return new ClusterNode(setup.node(), setup.incarnation().nodeUid());
  }

  private Map<String, String> identity(Launch launch, int localRank) {
    return new ProcEnvironment(
            launch.proc().id(),
            launch.proc().incarnation(),
            host(),
            launch.shape(),
            localRank,
            launch.isPlannedRestart())
        .variables();
  }

  /**
   * Finds out whether the host or the world is at fault for a failed start.
   *
   * @param wasAttempted false if the start was refused or cancelled, or its code is missing
   */
  private CompletableFuture<ProcExit> notStarted(
      Launch launch, Throwable cause, boolean wasAttempted) {
    String error = cause instanceof IOException ? Throwables.message(cause) : cause.toString();
    Optional<Integer> code =
        cause instanceof CommandException e ? Optional.of(e.exitCode()) : Optional.empty();
    ProcExit exit =
        new ProcExit(
            new Outcome.NotStarted(error, code, Optional.of(setup.node()), false), List.of());
    return wasAttempted
        ? health.explain(!launch.isProgram(), exit)
        : CompletableFuture.completedFuture(exit);
  }

  private static ChildExited exited(ProcIncarnation proc, Outcome outcome) {
    return new ChildExited(proc, new ProcExit(outcome, List.of()));
  }

  /**
   * Kills all processes as if this JVM had exited, including those that are still being launched.
   */
  void close(Collection<RunningChild> running) {
    List<CompletableFuture<?>> launches = new ArrayList<>();
    for (RunningChild child : running) {
      if (child instanceof ProcessChild process) {
        process.cancelLaunch();
        launches.add(process.launched());
      }
    }
    Futures.always(
        CompletableFuture.allOf(launches.toArray(CompletableFuture[]::new)),
        () -> {
          processes.close();
          config.close();
        });
  }
}
