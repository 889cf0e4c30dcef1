package io.rankmesh.admin;

import static java.nio.charset.StandardCharsets.UTF_8;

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
   */
  record Jvm(List<String> options, List<CodeJar> code) implements Environment {
    public Jvm {
      options = checked(options);
      code = List.copyOf(code);
    }

    /** Creates an environment without shipped code. */
    public Jvm(List<String> options) {
      this(options, List.of());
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
   * @param program name or path of the program; run without a shell
   * @param variables environment variables in addition to those of the host
   * @param directory working directory on the hosts; by default, that of the host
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
    public Exec {
      arguments = checked(arguments);
      variables = Map.copyOf(variables);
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

  /** Maximum size of all arguments in bytes. They must fit in a message between nodes. */
  int MAX_ARGUMENT_BYTES = 128 * 1024;

  private static List<String> checked(List<String> arguments) {
    int bytes = arguments.stream().mapToInt(text -> text.getBytes(UTF_8).length).sum();
    if (bytes > MAX_ARGUMENT_BYTES) {
      throw new IllegalArgumentException(
          "the arguments of a proc have %s bytes, but the limit is %s; use a file instead"
              .formatted(bytes, MAX_ARGUMENT_BYTES));
    }
    return List.copyOf(arguments);
  }
}
