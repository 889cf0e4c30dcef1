package io.rankmesh.internal.host;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.AskPattern;
import io.rankmesh.internal.concurrent.Background;
import io.rankmesh.internal.diagnostics.Activity;
import io.rankmesh.internal.diagnostics.RankActivity;
import io.rankmesh.internal.diagnostics.WorldStacks;
import io.rankmesh.internal.host.core.Child;
import io.rankmesh.internal.host.core.ChildTable;
import io.rankmesh.internal.link.LinkTransport;
import io.rankmesh.internal.os.ProcessState;
import io.rankmesh.internal.proc.inspection.StackReader;
import io.rankmesh.internal.stacks.StackAnalysis;
import io.rankmesh.internal.subprocess.ChildProcess;
import io.rankmesh.internal.subprocess.pipes.ProcessOutput;
import io.rankmesh.internal.subprocess.python.PythonSampler;
import io.rankmesh.protocol.host.HostMessage.ReadStacks;
import io.rankmesh.protocol.proc.IntrospectMessage;
import io.rankmesh.protocol.proc.ProcMessage;
import io.rankmesh.topology.RankSet;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads what the procs of this host are doing. LOCAL procs are read directly. JVM procs are asked,
 * and processes that do not reply are described as the operating system sees them, like programs.
 * Python programs are also sampled.
 *
 * @param executor threads that user code cannot block
 */
public record HostStacks(
    ChildTable table,
    ChildSupervisor children,
    RejoinCoordinator rejoins,
    ActorSystem<?> system,
    Executor executor) {
  private static final Logger LOG = LoggerFactory.getLogger(HostStacks.class);

  /** Interval between two samples of a process's CPU time. */
  private static final Duration INTERVAL = Duration.ofMillis(200);

  private static final int MAX_LINE = 200;

  /**
   * A process on this host.
   *
   * @param ranks those of its ranks that were requested
   * @param pid process ID; 0 before the start
   * @param agent the agent of a JVM proc that has joined
   * @param output the output of a program
   */
  private record HostProcess(
      RankSet ranks,
      long pid,
      Optional<ActorRef<ProcMessage>> agent,
      Optional<ProcessOutput> output) {}

  /** Replies when all processes have replied or have run out of time. */
  public void read(ReadStacks request) {
    List<Child> procs = table.select(request.world(), request.ranks());
    RankSet local = RankSet.of(procs.stream().filter(this::isLocal).map(Child::rank).toList());
    List<CompletableFuture<WorldStacks>> parts = new ArrayList<>();
    if (!local.isEmpty()) {
      parts.add(
          CompletableFuture.supplyAsync(
                  () ->
                      StackReader.read(
                          system, request.world(), local, request.allFrames().orElse(false)),
                  executor)
              .exceptionally(failure -> unreadable(request, local, failure)));
    }
    procs.stream()
        .filter(child -> !isLocal(child))
        .collect(Collectors.groupingBy(Child::sharing))
        .forEach((all, requested) -> parts.add(read(request, process(requested))));
    CompletableFuture.allOf(parts.toArray(new CompletableFuture<?>[0]))
        .thenRun(() -> {
          List<WorldStacks> all = parts.stream().map(CompletableFuture::join).toList();
          WorldStacks merged = StackAnalysis.merge(request.world(), all);
          LinkTransport.get(system).send(request.replyTo(), StackAnalysis.withLatestAsks(merged));
        });
  }

  private boolean isLocal(Child child) {
    return child.launch().isInsideHost() && rejoins.agent(child.proc()).isPresent();
  }

  private HostProcess process(List<Child> requested) {
    Child child = requested.get(0);
    boolean isProgram = child.launch().isProgram();
    return new HostProcess(
        RankSet.of(requested.stream().mapToInt(Child::rank)),
        child.pid(),
        rejoins.agent(child.proc()).filter(any -> !isProgram),
        children.process(child.proc()).filter(any -> isProgram).map(ChildProcess::output));
  }

  private WorldStacks unreadable(ReadStacks request, RankSet ranks, Throwable failure) {
    LOG.error("{}: can't read what ranks {} are doing", request.world(), ranks, failure);
    Activity why = new Activity.Other("can't be inspected: " + failure, true);
    return new WorldStacks(request.world(), List.of(new RankActivity(ranks, why)), List.of());
  }

  private CompletableFuture<WorldStacks> read(ReadStacks request, HostProcess process) {
    if (process.agent().isEmpty()) {
      long startNanos = System.nanoTime();
      return probe(process)
          .thenCompose(seen ->
              seen instanceof Activity.Program program && process.output().isPresent()
                  ? PythonSampler.describe(
                      process.pid(),
                      program,
                      startNanos,
                      request.timeout(),
                      request.allFrames().orElse(false))
                  : CompletableFuture.completedFuture(List.of(seen)))
          .thenApply(activities -> report(request, process, activities))
          .exceptionally(failure -> unreadable(request, process.ranks(), failure));
    }
    return Background.fromAkka(
            AskPattern.<ProcMessage, WorldStacks>ask(
                process.agent().get(),
                replyTo ->
                    new IntrospectMessage.Stacks(process.ranks(), request.allFrames(), replyTo),
                request.timeout(),
                system.scheduler()))
        .exceptionallyCompose(silence ->
            probe(process)
                .thenApply(
                    activity -> report(request, process, List.of(silent(process, activity)))));
  }

  private static WorldStacks report(
      ReadStacks request, HostProcess process, List<Activity> activities) {
    return new WorldStacks(
        request.world(),
        activities.stream().map(one -> new RankActivity(process.ranks(), one)).toList(),
        List.of());
  }

  private static Activity silent(HostProcess process, Activity seen) {
    String doing = seen instanceof Activity.Program program ? program.activity() : "has exited";
    return new Activity.Other(
        "does not respond to its host; process " + process.pid() + " " + doing, true);
  }

  /** Samples a process twice, because only that shows whether it uses CPU time. */
  private CompletableFuture<Activity> probe(HostProcess process) {
    if (process.pid() == 0) {
      return CompletableFuture.completedFuture(new Activity.Other("is starting", true));
    }
    Executor later = Background.after(INTERVAL, executor);
    return CompletableFuture.supplyAsync(() -> ProcessState.of(process.pid()), executor)
        .thenApplyAsync(
            earlier ->
                ProcessState.of(process.pid())
                    .<Activity>map(probe ->
                        new Activity.Program(
                            probe.command(),
                            probe.doing(earlier),
                            probe.isSuspended(),
                            lastLine(process)))
                    .orElseGet(() -> new Activity.Other("has no running process", true)),
            later);
  }

  private static String lastLine(HostProcess process) {
    String line = process.output().flatMap(ProcessOutput::lastLine).orElse("");
    return line.length() <= MAX_LINE ? line : line.substring(0, MAX_LINE) + "...";
  }
}
