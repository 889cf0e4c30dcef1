package io.rankmesh.internal.shell;

import java.util.List;
import java.util.stream.Stream;

/**
 * Decides which of the mesh's JVM options give way to a user's. The order of options is not enough:
 * a JVM refuses some pairs, and lets its command line override its environment. {@code bin/mesh}
 * has a generated copy of the rules.
 */
public final class JvmDefaults {
  /**
   * The mesh omits its options that start with one of {@code ours}, if an option of the user starts
   * with one of {@code theirs}.
   */
  public record Rule(List<String> theirs, List<String> ours) {}

  private static final String COLLECTORS =
      "-XX:+UseSerialGC -XX:+UseParallelGC -XX:+UseG1GC -XX:+UseZGC -XX:+UseShenandoahGC"
          + " -XX:+UseEpsilonGC";

  public static final List<Rule> RULES =
      List.of(
          rule(
              "-XX:AOT -XX:+AOT -Xshare: -XX:SharedArchiveFile= -XX:ArchiveClassesAtExit="
                  + " -XX:+AutoCreateSharedArchive -XX:+RecordDynamicDumpInfo",
              "-Xshare: -XX:SharedArchiveFile= -Xlog:cds"),
          rule(
              COLLECTORS + " -XX:-UseSerialGC -XX:-UseParallelGC -XX:+AggressiveHeap",
              COLLECTORS + " -XX:NewRatio= -XX:ParallelGCThreads="),
          rule("-Xss -XX:ThreadStackSize=", "-Xss"),
          rule(
              "-XX:TieredStopAtLevel= -XX:-TieredCompilation -XX:CompilationMode=",
              "-XX:TieredStopAtLevel="),
          rule(
              "-XX:-UseCountedLoopSafepoints",
              "-XX:+UseCountedLoopSafepoints -XX:LoopStripMiningIter="),
          rule("-XX:-ExitOnOutOfMemoryError", "-XX:+ExitOnOutOfMemoryError"),
          rule(
              "-XX:+DisplayVMOutputToStdout -XX:-DisplayVMOutputToStderr",
              "-XX:+DisplayVMOutputToStderr"),
          same("-XX:MaxRAMPercentage="),
          same("-XX:InitialRAMPercentage="),
          same("-XX:NewRatio="),
          same("-XX:ParallelGCThreads="),
          same("-XX:PretenureSizeThreshold="),
          same("-XX:LoopStripMiningIter="),
          same("-XX:Tier3"),
          same("-XX:Tier4"));

  private JvmDefaults() {}

  /** Returns the defaults that give way to none of the chosen options. */
  public static List<String> beside(List<String> chosen, List<String> defaults) {
    List<String> omitted =
        RULES.stream()
            .filter(rule -> chosen.stream().anyMatch(option -> hasPrefix(option, rule.theirs())))
            .flatMap(rule -> rule.ours().stream())
            .toList();
    return defaults.stream().filter(option -> !hasPrefix(option, omitted)).toList();
  }

  private static boolean hasPrefix(String option, List<String> prefixes) {
    return prefixes.stream().anyMatch(option::startsWith);
  }

  private static Rule rule(String theirs, String ours) {
    return new Rule(Stream.of(theirs.split(" ")).toList(), Stream.of(ours.split(" ")).toList());
  }

  private static Rule same(String prefix) {
    return rule(prefix, prefix);
  }
}
