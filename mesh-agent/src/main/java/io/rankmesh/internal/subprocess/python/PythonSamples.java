package io.rankmesh.internal.subprocess.python;

import io.rankmesh.internal.diagnostics.Activity;
import io.rankmesh.internal.diagnostics.Activity.State;
import io.rankmesh.internal.os.ProcessState;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * What the samples of one rank show. A single sample can't distinguish a long wait from a brief one
 * at a barrier.
 */
final class PythonSamples {
  /** Minimum number of samples to classify a rank as busy or waiting. */
  private static final int ENOUGH = 4;

  /**
   * Number of waiting samples that suffice to classify a rank as waiting. Not all are required,
   * because a rank works between its waits for a straggler.
   */
  private static final int ENOUGH_WAITS = 5;

  /**
   * A sample of the rank's main process.
   *
   * @param threads the main thread first
   * @param process its state just after the dump
   * @param doing what the operating system reports
   * @param isBlocked whether the main thread waits for another thread, a pipe or a socket
   */
  record Sample(List<PythonThread> threads, ProcessState process, String doing, boolean isBlocked) {
    private PythonThread main() {
      return threads.get(0);
    }

    private boolean isWaiting() {
      return isBlocked && threads.stream().noneMatch(PythonThread::isActive);
    }
  }

  private final List<Sample> samples = new ArrayList<>();
  private final List<Activity> ofSubprocesses = new ArrayList<>();
  private final boolean allFrames;
  private boolean hasActiveSubprocess;

  PythonSamples(boolean allFrames) {
    this.allFrames = allFrames;
  }

  int size() {
    return samples.size();
  }

  void add(Sample sample) {
    samples.add(sample);
  }

  void addSubprocess(List<PythonThread> threads, boolean isSuspended) {
    hasActiveSubprocess |= threads.stream().anyMatch(PythonThread::isActive);
    String suffix = isSuspended ? " in a suspended subprocess" : " in a subprocess";
    threads.stream()
        .filter(thread -> isSuspended || isOfInterest(thread))
        .forEach(thread -> ofSubprocesses.add(describe(thread, suffix)));
  }

  /** Returns the program with its most frequent stack, then its other threads. Needs a sample. */
  List<Activity> activities(Activity.Program program) {
    List<List<String>> stacks = samples.stream().map(one -> one.main().shownFrames()).toList();
    List<String> frames =
        Collections.max(stacks, Comparator.comparingInt(one -> Collections.frequency(stacks, one)));
    List<Sample> there =
        samples.stream().filter(one -> one.main().shownFrames().equals(frames)).toList();
    List<String> doings = there.stream().map(Sample::doing).toList();
    Sample typical =
        Collections.max(
            there, Comparator.comparingInt(one -> Collections.frequency(doings, one.doing())));
    PythonThread main = typical.main();
    String place = main.usersFrame().orElse(main.frames().get(0)).toString();
    Activity described =
        new Activity.Program(
            typical.process().command(),
            typical.doing(),
            typical.process().isSuspended(),
            program.lastLine(),
            Optional.of(new Activity.Stack(state(there), main.reportedFrames(allFrames), place)),
            Optional.empty());
    Stream<Activity> threads =
        typical.threads().stream()
            .skip(1)
            .filter(thread -> isOfInterest(thread) || main.usersFrame().isEmpty())
            .map(thread -> describe(thread, ""));
    return Stream.concat(Stream.concat(Stream.of(described), threads), ofSubprocesses.stream())
        .distinct()
        .toList();
  }

  private State state(List<Sample> atMostFrequentStack) {
    if (samples.size() < ENOUGH) {
      return State.WORKING;
    }
    if (samples.stream().noneMatch(Sample::isWaiting)) {
      return State.BUSY;
    }
    long waiting = atMostFrequentStack.stream().filter(Sample::isWaiting).count();
    return waiting >= Math.min(samples.size(), ENOUGH_WAITS) && !hasActiveSubprocess
        ? State.WAITING
        : State.WORKING;
  }

  private static boolean isOfInterest(PythonThread thread) {
    return thread.isActive() || thread.usersFrame().isPresent();
  }

  /**
   * Describes a thread without the numbers in its name, so that the threads of a pool become one
   * entry.
   */
  private Activity describe(PythonThread thread, String suffix) {
    return new Activity.UserThread(
        thread.name().replaceAll("\\d+", "*") + suffix,
        thread.isActive() ? State.BUSY : State.WAITING,
        thread.reportedFrames(allFrames),
        Optional.empty(),
        false);
  }
}
