package io.rankmesh.protocol.system;

import static java.nio.charset.StandardCharsets.UTF_8;

import akka.annotation.InternalApi;
import com.fasterxml.jackson.annotation.JsonTypeName;
import io.rankmesh.admin.CodeJar;
import io.rankmesh.admin.Environment;
import io.rankmesh.admin.Environment.Exec;
import io.rankmesh.admin.Environment.Jvm;
import io.rankmesh.internal.protocol.Timeouts;
import io.rankmesh.protocol.Refusal;
import io.rankmesh.topology.Labels;
import io.rankmesh.topology.ProcAddress;
import io.rankmesh.topology.Shape;
import io.rankmesh.topology.WorldId;
import io.rankmesh.topology.WorldUid;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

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
 * @param creator subscriber to world events whose subscription keeps the world running; empty if
 *     the world runs until it is stopped
 */
@JsonTypeName("world-request")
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
    Optional<ProcAddress> creator) {
  /**
   * Maximum size of a request. It leaves a quarter of an Artery frame for the rest of a message,
   * such as the ranks to start.
   */
  public static final int MAX_BYTES = 192 * 1024;

  /** Maximum size of the labels of all procs together. A snapshot repeats them for each proc. */
  private static final int MAX_PROC_LABEL_BYTES = 256 * 1024 * 1024;

  /** The serialization overhead of a string and of a jar entry, in bytes. */
  private static final int TEXT_BYTES = 4;

  private static final int JAR_BYTES = 100;

  public WorldRequest {
    Timeouts.check(gracePeriod);
  }

  /** Returns the same request for another world of this name. */
  public WorldRequest withUid(WorldUid other) {
    return new WorldRequest(
        other,
        world,
        shape,
        procsPerHost,
        environment,
        labels,
        procLabels,
        recovery,
        lifecycle,
        gracePeriod,
        creator);
  }

  /**
   * Returns the same request for a service whose replicas have changed.
   *
   * @hidden
   */
  @InternalApi
  public WorldRequest withShape(Shape otherShape, Labels otherLabels) {
    return new WorldRequest(
        uid,
        world,
        otherShape,
        procsPerHost,
        environment,
        otherLabels,
        procLabels,
        recovery,
        lifecycle,
        gracePeriod,
        creator);
  }

  /** Returns the same request for programs with an empty standard input. */
  public WorldRequest withoutInput() {
    return environment instanceof Environment.Exec program && program.hasInput()
        ? new WorldRequest(
            uid,
            world,
            shape,
            procsPerHost,
            program.withInput(false),
            labels,
            procLabels,
            recovery,
            lifecycle,
            gracePeriod,
            creator)
        : this;
  }

  /**
   * Describes how this existing world differs from the wanted one, with one line per difference.
   * Ignores the grace period, and additional labels of the existing world. The lines do not reveal
   * environment variables.
   */
  public List<String> differences(WorldRequest wanted) {
    List<String> lines = new ArrayList<>();
    compare("shape", shape, wanted.shape, lines);
    compare("procs per host", procsPerHost, wanted.procsPerHost, lines);
    compare("environment", kind(environment), kind(wanted.environment), lines);
    if (environment instanceof Jvm jvm && wanted.environment instanceof Jvm other) {
      compare("JVM options", jvm.options(), other.options(), lines);
      compare("procs per JVM", procsPerJvm(), wanted.procsPerJvm(), lines);
      if (!jvm.variables().equals(other.variables())) {
        lines.add("variables: it has other names or values");
      }
    } else if (environment instanceof Exec program
        && wanted.environment instanceof Exec other
        && !program
            .withInput(false)
            .withFiles(List.of())
            .equals(other.withInput(false).withFiles(List.of()))) {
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
    if (creator.isPresent() && wanted.creator.isEmpty()) {
      lines.add("it stops with the application that created it");
    }
    return lines;
  }

  private int procsPerJvm() {
    return Math.min(environment.procsPerJvm(), procsPerHost);
  }

  private static void compare(String what, Object existing, Object wanted, List<String> lines) {
    if (!existing.equals(wanted)) {
      lines.add(what + ": " + existing + ", not " + wanted);
    }
  }

  private static String kind(Environment environment) {
    if (environment instanceof Environment.Service) {
      return "a service";
    }
    return environment instanceof Jvm
        ? "JVM procs"
        : environment instanceof Exec ? "programs" : "local procs";
  }

  /** Returns the size of the texts and jars of this request in a message, rounded up. */
  public long bytes() {
    List<String> texts = new ArrayList<>(List.of(world.name(), shape.toString()));
    environment.code().forEach(jar -> texts.add(jar.name()));
    if (environment instanceof Jvm jvm) {
      texts.addAll(jvm.options());
      texts.addAll(texts(jvm.variables()));
    } else if (environment instanceof Exec exec) {
      texts.addAll(exec.arguments());
      texts.addAll(texts(exec.variables()));
      texts.addAll(List.of(exec.program(), exec.directory().orElse(""), exec.ready().toString()));
    }
    texts.addAll(texts(labels.entries()));
    texts.addAll(texts(procLabels.entries()));
    return bytes(texts) + (long) JAR_BYTES * environment.code().size();
  }

  private static List<String> texts(Map<String, String> entries) {
    return Stream.concat(entries.keySet().stream(), entries.values().stream()).toList();
  }

  private static long bytes(List<String> texts) {
    return texts.stream().mapToLong(text -> text.getBytes(UTF_8).length + TEXT_BYTES).sum();
  }

  /** Returns a refusal if the messages about this world could not be sent. */
  public Optional<Refusal> oversize() {
    long ofProcs = shape.isKnown() ? bytes(texts(procLabels.entries())) * shape.size() : 0;
    if (bytes() > MAX_BYTES) {
      return oversize("its arguments, variables, labels and list of files", bytes(), MAX_BYTES);
    }
    return ofProcs > MAX_PROC_LABEL_BYTES
        ? oversize("the labels of all its procs", ofProcs, MAX_PROC_LABEL_BYTES)
        : Optional.empty();
  }

  private Optional<Refusal> oversize(String what, long bytes, int limit) {
    String reason = "%s have %s bytes, but the limit is %s".formatted(what, bytes, limit);
    return Optional.of(
        new Refusal(
            "world " + world, reason, "put long texts into files, and combine small files"));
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
