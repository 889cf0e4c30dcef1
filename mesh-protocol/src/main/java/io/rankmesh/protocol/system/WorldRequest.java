package io.rankmesh.protocol.system;

import io.rankmesh.admin.CodeJar;
import io.rankmesh.admin.Environment;
import io.rankmesh.admin.Environment.Exec;
import io.rankmesh.admin.Environment.Jvm;
import io.rankmesh.protocol.Timeouts;
import io.rankmesh.topology.Labels;
import io.rankmesh.topology.ProcAddress;
import io.rankmesh.topology.Shape;
import io.rankmesh.topology.WorldId;
import io.rankmesh.topology.WorldUid;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * A user's request for a world.
 *
 * @param uid identifies the new world. A repetition keeps it, and gets the original reply instead
 *     of a refusal.
 * @param procsPerHost number of ranks on each host, at least 1
 * @param labels labels of the world
 * @param procLabels labels of every proc, in addition to those that a proc brings when it joins
 * @param recovery what happens when the world has lost procs
 * @param lifecycle how the lifecycles of the procs and of the system depend on each other
 * @param gracePeriod how long a proc may take to stop before it is killed
 * @param owner subscriber to world events whose subscription keeps the world running; empty if the
 *     world runs until it is stopped
 */
public record WorldRequest(
    WorldUid uid,
    WorldId world,
    Shape shape,
    int procsPerHost,
    Environment environment,
    Labels labels,
    Labels procLabels,
    Recovery recovery,
    ProcLifecycle lifecycle,
    Duration gracePeriod,
    Optional<ProcAddress> owner) {
  public WorldRequest {
    Timeouts.check(gracePeriod);
  }

  /** Returns the same request for programs with an empty standard input. */
  public WorldRequest withoutInput() {
    return environment instanceof Environment.Exec program && program.hasInput()
        ? new WorldRequest(
            uid,
            world,
            shape,
            procsPerHost,
            program.hasInput(false),
            labels,
            procLabels,
            recovery,
            lifecycle,
            gracePeriod,
            owner)
        : this;
  }

  /**
   * Describes how this existing world differs from the wanted one, one line each. Other grace
   * periods and additional labels are no differences. The lines reveal no variables.
   */
  public List<String> differences(WorldRequest wanted) {
    List<String> lines = new ArrayList<>();
    compare("shape", shape, wanted.shape, lines);
    compare("procs per host", procsPerHost, wanted.procsPerHost, lines);
    compare("environment", kind(environment), kind(wanted.environment), lines);
    if (environment instanceof Jvm jvm && wanted.environment instanceof Jvm other) {
      compare("JVM options", jvm.options(), other.options(), lines);
    } else if (environment instanceof Exec program
        && wanted.environment instanceof Exec other
        && !program
            .hasInput(false)
            .files(List.of())
            .equals(other.hasInput(false).files(List.of()))) {
      lines.add("program: it has another path, arguments, variables, directory or readiness");
    }
    if (!environment.code().equals(wanted.environment.code())) {
      List<CodeJar> missing = new ArrayList<>(wanted.environment.code());
      missing.removeAll(environment.code());
      lines.add(
          "code: it was shipped with other files; changed or new: "
              + missing.stream().map(CodeJar::name).toList());
    }
    compare("recovery", recovery, wanted.recovery, lines);
    compare("lifecycle", lifecycle, wanted.lifecycle, lines);
    compare("labels", labels, wanted.labels.matches(labels) ? labels : wanted.labels, lines);
    compare("proc labels", procLabels, wanted.procLabels, lines);
    if (owner.isPresent() && wanted.owner.isEmpty()) {
      lines.add("it stops with the application that created it");
    }
    return lines;
  }

  private static void compare(String what, Object existing, Object wanted, List<String> lines) {
    if (!existing.equals(wanted)) {
      lines.add(what + ": " + existing + ", not " + wanted);
    }
  }

  private static String kind(Environment environment) {
    return environment instanceof Jvm
        ? "JVM procs"
        : environment instanceof Exec ? "programs" : "local procs";
  }

  /** Returns the number of hosts that the world needs. */
  public int hostsNeeded() {
    return (int) (((long) shape.size() + procsPerHost - 1) / procsPerHost);
  }

  /**
   * Returns the ranks of one host in ascending order: with N procs per host, host H gets [H·N,
   * (H+1)·N) ∩ [0, size). Hosts beyond the last needed one get no ranks and stay spare.
   */
  public IntStream ranksOf(int hostRank) {
    long first = (long) hostRank * procsPerHost;
    long end = Math.min(first + procsPerHost, shape.size());
    return first < end ? IntStream.range((int) first, (int) end) : IntStream.empty();
  }
}
