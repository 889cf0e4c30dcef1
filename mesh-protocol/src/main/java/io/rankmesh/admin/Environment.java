package io.rankmesh.admin;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/** How a host runs the procs of a world. */
public sealed interface Environment {
  /**
   * Runs the procs inside the host's own JVM. This is cheap enough for thousands of procs, but they
   * terminate with the host's JVM.
   */
  record Local() implements Environment {}

  /**
   * Runs each proc in its own JVM, with the host's class path.
   *
   * @param options JVM options such as {@code -Xmx1g}, in addition to those that the host sets for
   *     all procs
   * @param code jars that are appended to the host's class path. They must have been uploaded to
   *     the control plane nodes.
   * @param debuggedRank the rank that waits for a debugger before it starts. It listens on a free
   *     loopback port, which it prints to stdout. Its host tolerates pauses of any length.
   */
  record Jvm(List<String> options, List<CodeJar> code, Optional<Integer> debuggedRank)
      implements Environment {
    public Jvm {
      options = List.copyOf(options);
      checkSize("arguments", options);
      code = List.copyOf(code);
    }

    /** Creates an environment without shipped code. */
    public Jvm(List<String> options) {
      this(options, List.of());
    }

    /** Creates an environment without a debugged rank. */
    public Jvm(List<String> options, List<CodeJar> code) {
      this(options, code, Optional.empty());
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
   *     to the control plane nodes. The program then runs in a new directory, which is deleted
   *     afterwards.
   */
  record Exec(
      String program,
      List<String> arguments,
      Map<String, String> variables,
      Optional<String> directory,
      Ready ready,
      boolean hasInput,
      List<CodeJar> files)
      implements Environment {
    /** In an argument, the private-use character {@code RAW_BYTE + b} stands for the byte b. */
    public static final int RAW_BYTE = 0x10FE00;

    public Exec {
      arguments = List.copyOf(arguments);
      variables = Map.copyOf(variables);
      List<String> texts = new ArrayList<>(arguments);
      for (Map.Entry<String, String> variable : variables.entrySet()) {
        if (!variable.getKey().matches("[^=\0]+") || variable.getValue().contains("\0")) {
          throw new IllegalArgumentException(
              "program %s: a variable needs a name without '=', and must not contain NUL"
                  .formatted(program));
        }
        texts.add(variable.getKey() + "=" + variable.getValue());
      }
      checkSize(variables.isEmpty() ? "arguments" : "arguments and variables", texts);
      files = List.copyOf(files);
      if (directory.isPresent() && !files.isEmpty()) {
        throw new IllegalArgumentException(
            "program "
                + program
                + ": shipped files are placed in a new directory, so it cannot run in "
                + directory.get());
      }
      Set<String> names = new HashSet<>();
      for (CodeJar file : files) {
        String name = file.name().replace("/", "");
        if (!names.add(name)) {
          throw new IllegalArgumentException(
              "program " + program + ": two files are named " + name);
        }
      }
    }

    /** Runs a program that is ready as soon as it has started. */
    public Exec(String program, List<String> arguments) {
      this(program, arguments, Map.of(), Optional.empty(), new Ready.Started(), false, List.of());
    }

    /** Adds an environment variable. */
    public Exec variable(String name, String value) {
      Map<String, String> all = new HashMap<>(variables);
      all.put(name, value);
      return new Exec(program, arguments, all, directory, ready, hasInput, files);
    }

    public Exec directory(String path) {
      return new Exec(program, arguments, variables, Optional.of(path), ready, hasInput, files);
    }

    public Exec ready(Ready when) {
      return new Exec(program, arguments, variables, directory, when, hasInput, files);
    }

    public Exec hasInput(boolean isSent) {
      return new Exec(program, arguments, variables, directory, ready, isSent, files);
    }

    public Exec files(List<CodeJar> sent) {
      return new Exec(program, arguments, variables, directory, ready, hasInput, sent);
    }

    @Override
    public List<CodeJar> code() {
      return files;
    }

    /** Omits the values of variables, which may be secret. */
    @Override
    public String toString() {
      return "Exec[program=%s, arguments=%s, variables=%s, directory=%s, ready=%s, hasInput=%s, files=%s]"
          .formatted(program, arguments, variables.keySet(), directory, ready, hasInput, files);
    }
  }

  /** The condition under which a program counts as ready. */
  sealed interface Ready {
    /** As soon as the process has started. */
    record Started() implements Ready {}

    /** When a line of the output contains a match of this regular expression. */
    record Printed(String expression) implements Ready {
      /**
       * @throws java.util.regex.PatternSyntaxException if the expression is invalid
       */
      public Printed {
        Pattern.compile(expression);
      }
    }

    /** When this TCP port of the host accepts connections. */
    record Listening(int port) implements Ready {
      public Listening {
        if (port < 1 || port > 65535) {
          throw new IllegalArgumentException("port must be in 1..65535, was " + port);
        }
      }
    }
  }

  /** Returns the jars and files that hosts need for the procs. */
  default List<CodeJar> code() {
    return List.of();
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

  private static void checkSize(String what, List<String> texts) {
    int bytes = texts.stream().mapToInt(text -> text.getBytes(UTF_8).length + 1).sum();
    if (bytes > MAX_ARGUMENT_BYTES) {
      throw new IllegalArgumentException(
          "the %s of a proc have %s bytes, but the limit is %s; use a file instead"
              .formatted(what, bytes, MAX_ARGUMENT_BYTES));
    }
  }
}
