package io.rankmesh.internal.shell;

import static java.util.stream.Collectors.joining;
import static java.util.stream.Collectors.toMap;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The options that reach every JVM through its environment. {@code bin/mesh} has generated copies
 * of the public constants, for the JVMs that it starts.
 */
public final class JvmOptions {
  public static final List<String> VARIABLES =
      List.of("JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS");

  /**
   * The start of an option for a debugger, JMX, a recording or another agent, as a regular
   * expression that both Java and {@code sed -E} accept.
   */
  public static final String AGENT_PREFIX =
      "-(javaagent:|agentlib:|agentpath:|Xrun|Dcom\\.sun\\.management\\."
          + "|XX:StartFlightRecording|XX:\\+ManagementServer|XX:ArchiveClassesAtExit"
          + "|XX:AOTCacheOutput|XX:AOTConfiguration|XX:AOTMode=record)";

  /** A whole option for an agent. Parts of it may be quoted. */
  private static final Pattern AGENT =
      Pattern.compile("(?<!\\S)(?=[\"']?" + AGENT_PREFIX + ")(\"[^\"]*\"|'[^']*'|[^\\s\"']+)+");

  private static final Pattern FILE = Pattern.compile("(?<!\\S)(?:@|-XX:VMOptionsFile=)(\\S+)");
  private static final Pattern FILE_ARGUMENT = Pattern.compile("(?:@|-XX:VMOptionsFile=)(.+)");

  /** An option, or the value that follows one. Parts of it may be quoted. */
  private static final Pattern WORD = Pattern.compile("(?:\"[^\"]*\"|'[^']*'|[^\\s\"']+)+");

  private static final Pattern QUOTED = Pattern.compile("\"([^\"]*)\"|'([^']*)'");

  private JvmOptions() {}

  /**
   * Returns all options of a JVM, with those of each options file in its place.
   *
   * @param variables those that the JVM gets in addition to the environment of this one
   * @param arguments the options on its command line
   */
  public static List<String> of(Map<String, String> variables, List<String> arguments) {
    return Stream.concat(words(in(variables)), arguments.stream())
        .flatMap(JvmOptions::orContent)
        .flatMap(JvmOptions::orContent) // an argument file may name a VMOptionsFile
        .toList();
  }

  private static Stream<String> orContent(String option) {
    Matcher file = FILE_ARGUMENT.matcher(option);
    return file.matches() ? words(content(file)) : Stream.of(option);
  }

  private static Stream<String> words(String options) {
    return WORD.matcher(options)
        .results()
        .map(word -> QUOTED.matcher(word.group()).replaceAll("$1$2"));
  }

  /** Returns the options of a JVM that gets these variables in addition to those of this one. */
  public static String in(Map<String, String> variables) {
    return VARIABLES.stream()
        .map(name -> variables.getOrDefault(name, System.getenv().getOrDefault(name, "")))
        .map(JvmOptions::withContentOfFiles)
        .collect(joining(" "));
  }

  /**
   * Returns the variables with JVM options, without the agents. An agent observes one JVM, and
   * often claims a port or a file.
   *
   * @param variables the environment that a JVM would inherit
   */
  public static Map<String, String> withoutAgents(Map<String, String> variables) {
    return variables.entrySet().stream()
        .filter(variable -> VARIABLES.contains(variable.getKey()))
        .collect(toMap(Map.Entry::getKey, variable -> withoutAgents(variable.getValue())));
  }

  private static String withoutAgents(String options) {
    Matcher agents = AGENT.matcher(withContentOfFiles(options));
    return agents.find() ? agents.replaceAll("") : options;
  }

  private static String withContentOfFiles(String options) {
    return FILE.matcher(options).replaceAll(file -> Matcher.quoteReplacement(content(file)));
  }

  private static String content(MatchResult file) {
    try {
      return new String(Files.readAllBytes(Path.of(file.group(1))), NativeText.LOCALE)
          .replaceAll("(?m)^\\s*#.*|\\s#[^\"'\\n]*$", "")
          .replace('\n', ' ');
    } catch (IOException | InvalidPathException reportedByTheJvm) {
      return file.group();
    }
  }
}
