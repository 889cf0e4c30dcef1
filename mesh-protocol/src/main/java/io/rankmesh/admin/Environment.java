package io.rankmesh.admin;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.annotation.JsonTypeName;
import io.rankmesh.topology.Labels;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** How a host runs the procs of a world. */
@JsonTypeName("environment")
public sealed interface Environment {
  /**
   * Runs the procs inside the host's own JVM. This is cheap enough for thousands of procs, but they
   * terminate with the host's JVM.
   */
  @JsonTypeName("environment.local")
  record Local() implements Environment {}

  /**
   * Runs the procs like {@link Local}, but only on hosts that have declared the world with {@code
   * Mesh.service}. Each proc runs one member of the service. Only the mesh creates such worlds.
   */
  @JsonTypeName("environment.service")
  record Service() implements Environment {
    /** The label that the world of each service has. */
    public static final Labels LABEL = Labels.of("mesh-service", "true");
  }

  /**
   * Runs the procs in JVMs that their host starts for the world, with the host's class path.
   *
   * @param options JVM options such as {@code -Xmx1g}, in addition to those that the host sets for
   *     all procs
   * @param classPath jars that are appended to the host's class path. They must have been uploaded
   *     to the control plane nodes.
   * @param debuggedRank the rank that waits for a debugger before it starts. It listens on a free
   *     loopback port, which it prints to stdout. Its host tolerates pauses of any length.
   * @param variables environment variables in addition to those of the host. The mesh never shows
   *     their values.
   * @param files files for {@link io.rankmesh.actor.ActorRuntime#file}, with distinct names. They
   *     must have been uploaded like the jars.
   * @param procsPerJvm at least 1. The ranks of a host share a JVM if they have the same {@link
   *     #jvmOf} and start together.
   */
  @JsonTypeName("environment.jvm")
  record Jvm(
      List<String> options,
      List<CodeJar> classPath,
      Optional<Integer> debuggedRank,
      Map<String, String> variables,
      List<CodeJar> files,
      int procsPerJvm)
      implements Environment {
    public Jvm {
      if (procsPerJvm < 1) {
        throw new IllegalArgumentException("procs per JVM must be at least 1, was " + procsPerJvm);
      }
      options = List.copyOf(options);
      classPath = List.copyOf(classPath);
      variables = Map.copyOf(variables);
      files = List.copyOf(files);
      check("JVM procs", options, variables, files);
    }

    /** Creates an environment without shipped code. */
    public Jvm(List<String> options) {
      this(options, List.of());
    }

    /** Creates an environment without a debugged rank, variables and files. */
    public Jvm(List<String> options, List<CodeJar> classPath) {
      this(options, classPath, Optional.empty(), Map.of(), List.of(), 1);
    }

    public Jvm withProcsPerJvm(int procs) {
      return new Jvm(options, classPath, debuggedRank, variables, files, procs);
    }

    /** Returns the class path, followed by the files. */
    @Override
    public List<CodeJar> code() {
      return Stream.concat(classPath.stream(), files.stream()).toList();
    }

    /** Returns the components as text, without the values of variables, which may be secret. */
    @Override
    public String toString() {
      return "Jvm[options=%s, classPath=%s, debuggedRank=%s, variables=%s, files=%s, procsPerJvm=%s]"
          .formatted(options, classPath, debuggedRank, variables.keySet(), files, procsPerJvm);
    }
  }

  /**
   * Runs any program, such as a Python script. The program need not be aware of the mesh. Exit code
   * 0 completes its rank; any other exit is a failure.
   *
   * <p>The program finds its rank in environment variables: {@code RANK}, {@code WORLD_SIZE} and
   * others, as {@code torchrun} sets them, and {@code MESH_*}. Its agent, which runs actors for the
   * rank, lives in the host's JVM.
   *
   * <p>The program receives its arguments and variables in UTF-8. Together, they can have up to
   * {@link #MAX_ARGUMENT_BYTES}.
   *
   * @param program path of the program, or a name to look up in its PATH; run without a shell
   * @param variables environment variables in addition to those of the host. The mesh never shows
   *     their values.
   * @param directory working directory on the hosts. By default, it is the variable {@code PWD} if
   *     a host has that directory, and otherwise the working directory of the host.
   * @param ready when the rank is ready. A world is LIVE when all its ranks are.
   * @param hasInput whether rank 0 reads the input that a client sends. All other programs have an
   *     empty standard input, and so does rank 0 after a restart.
   * @param files files for the working directory, with distinct names. They must have been uploaded
   *     to the control plane nodes. The program then runs in a new directory, which keeps what the
   *     program writes.
   */
  @JsonTypeName("environment.exec")
  record Exec(
      String program,
      List<String> arguments,
      Map<String, String> variables,
      Optional<String> directory,
      Ready ready,
      boolean hasInput,
      List<CodeJar> files)
      implements Environment {
    /**
     * The first of 256 private-use code points that escape raw bytes. In an argument, the character
     * {@code RAW_BYTE + b} stands for the byte b.
     */
    public static final int RAW_BYTE = 0x10FE00;

    public Exec {
      arguments = List.copyOf(arguments);
      variables = Map.copyOf(variables);
      files = List.copyOf(files);
      if (directory.isPresent() && !files.isEmpty()) {
        throw new IllegalArgumentException(
            "program "
                + program
                + ": shipped files are placed in a new directory, so it cannot run in "
                + directory.get());
      }
      check("program " + program, arguments, variables, files);
    }

    /** Runs a program that is ready as soon as it has started. */
    public Exec(String program, List<String> arguments) {
      this(program, arguments, Map.of(), Optional.empty(), new Ready.Started(), false, List.of());
    }

    /** Adds an environment variable. */
    public Exec withVariable(String name, String value) {
      Map<String, String> all = new HashMap<>(variables);
      all.put(name, value);
      return new Exec(program, arguments, all, directory, ready, hasInput, files);
    }

    public Exec withDirectory(String path) {
      return new Exec(program, arguments, variables, Optional.of(path), ready, hasInput, files);
    }

    public Exec withReady(Ready when) {
      return new Exec(program, arguments, variables, directory, when, hasInput, files);
    }

    public Exec withInput(boolean isSent) {
      return new Exec(program, arguments, variables, directory, ready, isSent, files);
    }

    public Exec withFiles(List<CodeJar> sent) {
      return new Exec(program, arguments, variables, directory, ready, hasInput, sent);
    }

    @Override
    public List<CodeJar> code() {
      return files;
    }

    /** Returns the components as text, without the values of variables, which may be secret. */
    @Override
    public String toString() {
      return "Exec[program=%s, arguments=%s, variables=%s, directory=%s, ready=%s, hasInput=%s, files=%s]"
          .formatted(program, arguments, variables.keySet(), directory, ready, hasInput, files);
    }
  }

  /** The condition under which a program counts as ready. */
  @JsonTypeName("environment.ready")
  sealed interface Ready {
    /** The program is ready as soon as its process has started. */
    @JsonTypeName("environment.ready.started")
    record Started() implements Ready {}

    /**
     * The program is ready when a line of its output contains a match of this regular expression.
     */
    @JsonTypeName("environment.ready.printed")
    record Printed(String expression) implements Ready {
      /**
       * Checks the syntax of the expression.
       *
       * @throws java.util.regex.PatternSyntaxException if the expression is invalid
       */
      public Printed {
        Pattern.compile(expression);
      }
    }

    /** The program is ready when this TCP port of the host accepts connections. */
    @JsonTypeName("environment.ready.listening")
    record Listening(int port) implements Ready {
      public Listening {
        if (port < 1 || port > 65535) {
          throw new IllegalArgumentException("port must be in 1..65535, was " + port);
        }
      }
    }
  }

  /** Returns whether the procs run inside the JVM of their host. */
  default boolean runsInHost() {
    return this instanceof Local || this instanceof Service;
  }

  /** Returns the jars and files that hosts need for the procs. */
  default List<CodeJar> code() {
    return List.of();
  }

  /**
   * Returns the files of which each proc gets a copy. They are the last elements of {@link #code}.
   */
  default List<CodeJar> files() {
    return List.of();
  }

  /** Returns the maximum number of procs in one operating system process that a host starts. */
  default int procsPerJvm() {
    return 1;
  }

  /**
   * Returns the index of a rank's JVM. Ranks with the same index share a process if they are on the
   * same host.
   */
  default int jvmOf(int rank) {
    return rank / procsPerJvm();
  }

  /** Returns the rank that waits for a debugger, if any. */
  default Optional<Integer> debuggedRank() {
    return Optional.empty();
  }

  /**
   * Maximum size of all arguments in bytes, each with a terminating NUL. They must fit in a message
   * between nodes.
   */
  int MAX_ARGUMENT_BYTES = 128 * 1024;

  private static void check(
      String procs, List<String> arguments, Map<String, String> variables, List<CodeJar> files) {
    List<String> texts = new ArrayList<>(arguments);
    for (Map.Entry<String, String> variable : variables.entrySet()) {
      if (!variable.getKey().matches("[^=\0]+") || variable.getValue().contains("\0")) {
        throw new IllegalArgumentException(
            procs + ": a variable needs a name without '=', and must not contain NUL");
      }
      texts.add(variable.getKey() + "=" + variable.getValue());
    }
    checkSize(variables.isEmpty() ? "arguments" : "arguments and variables", texts);
    Set<String> names = new HashSet<>();
    for (CodeJar file : files) {
      String name = file.name().replace("/", "");
      if (!names.add(name)) {
        throw new IllegalArgumentException(procs + ": two files are named " + name);
      }
    }
  }

  private static void checkSize(String what, List<String> texts) {
    int bytes = texts.stream().mapToInt(text -> text.getBytes(UTF_8).length + 1).sum();
    if (bytes > MAX_ARGUMENT_BYTES) {
      throw new IllegalArgumentException(
          "the %s of a proc have %s bytes, but the limit is %s; use a file instead"
              .formatted(what, bytes, MAX_ARGUMENT_BYTES));
    }
  }
}
