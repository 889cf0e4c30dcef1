package io.rankmesh.chaos.lab;

import io.rankmesh.internal.subprocess.environment.ProcEnvironment;
import io.rankmesh.topology.ProcId;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The processes of a run, which are recognized by a variable in their environment. */
public final class RunProcesses {
  private static final String MARK = "MESH_CHAOS_RUN";
  private static final Path PROC = Path.of("/proc");

  private final String mark = UUID.randomUUID().toString();

  /** A process of the run. */
  public record Member(long pid, String commandLine, Map<String, String> environment) {
    boolean isProc(ProcId proc) {
      return commandLine.contains("ProcMain")
          && environment.containsKey(ProcEnvironment.PROC_ID)
          && ProcEnvironment.from(environment).procsOfJvm(environment).containsKey(proc);
    }

    private long start() {
      return Long.parseLong(environment.get(ProcEnvironment.INCARNATION));
    }
  }

  void mark(Map<String, String> environment) {
    environment.put(MARK, mark);
  }

  /** Returns the running processes, without zombies. */
  public List<Member> members() {
    try (Stream<Path> entries = Files.list(PROC)) {
      return entries
          .filter(entry -> entry.getFileName().toString().matches("[0-9]+"))
          .flatMap(entry -> member(entry).stream())
          .toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns the process of this rank that was started last. */
  Optional<Member> find(ProcId proc) {
    return members().stream()
        .filter(member -> member.isProc(proc))
        .max(Comparator.comparingLong(Member::start));
  }

  /** Returns whether this process still belongs to the run. */
  boolean isOne(long pid) {
    return member(PROC.resolve(Long.toString(pid))).isPresent();
  }

  private Optional<Member> member(Path entry) {
    try {
      Map<String, String> environment = environment(entry);
      if (!mark.equals(environment.get(MARK))) {
        return Optional.empty();
      }
      String line = read(entry.resolve("cmdline")).replace('\0', ' ').strip();
      long pid = Long.parseLong(entry.getFileName().toString());
      return line.isEmpty() ? Optional.empty() : Optional.of(new Member(pid, line, environment));
    } catch (IOException e) {
      return Optional.empty(); // the process has just ended
    }
  }

  private static Map<String, String> environment(Path entry) throws IOException {
    return Arrays.stream(read(entry.resolve("environ")).split("\0"))
        .filter(variable -> variable.indexOf('=') > 0)
        .map(variable -> variable.split("=", 2))
        .collect(Collectors.toMap(pair -> pair[0], pair -> pair[1], (first, again) -> first));
  }

  private static String read(Path file) throws IOException {
    return new String(Files.readAllBytes(file), StandardCharsets.UTF_8);
  }
}
