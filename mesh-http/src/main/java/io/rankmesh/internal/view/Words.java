package io.rankmesh.internal.view;

import io.rankmesh.internal.settings.Durations;
import io.rankmesh.internal.settings.LabelList;
import io.rankmesh.topology.Labels;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Formats values and external text for a terminal. */
public final class Words {
  private Words() {}

  /**
   * Replaces control characters, so that text from programs or users can't control the terminal.
   * Keeps newlines and tabs.
   */
  public static String printable(String text) {
    return text.replaceAll("[\\p{Cc}\\p{Cf}&&[^\n\t]]", "?");
  }

  /** Returns the first line of a reason, without the output that may follow it. */
  static String firstLine(String reason) {
    return reason.lines().findFirst().orElse("").replaceFirst("; last lines of stderr:$", "");
  }

  /** Joins the blocks that are not empty, with an empty line between them. */
  static String blocks(List<String> blocks) {
    return blocks.stream().filter(block -> !block.isEmpty()).collect(Collectors.joining("\n\n"));
  }

  /** Joins lines, and makes them {@link #printable}. */
  static String lines(Stream<String> lines) {
    return printable(lines.collect(Collectors.joining("\n")));
  }

  /** Returns a text after a prefix, or nothing if the text is absent. */
  static String after(String prefix, Optional<String> text) {
    return text.map(prefix::concat).orElse("");
  }

  /** Formats the time between two instants, which may come from different clocks. */
  static String between(Instant from, Instant to) {
    return Durations.format(to.isBefore(from) ? Duration.ZERO : Duration.between(from, to));
  }

  /** Returns host and port of a node, such as {@code 10.0.0.1:25520}. */
  static String address(String node) {
    return node.replaceFirst("^akka://[^@]*@", "");
  }

  /** Returns a number with its noun, such as {@code 1 host} or {@code 2 hosts}. */
  public static String count(long count, String noun) {
    return count + " " + noun + (count == 1 ? "" : "s");
  }

  /** Formats labels, for example {@code a=1,b=2}, or a dash if there are none. */
  static String labels(Labels labels) {
    return labels.isEmpty() ? "-" : LabelList.format(labels);
  }

  /**
   * Returns the name of a value's class in upper snake case, such as {@code CONNECTION_FAILURE}.
   */
  public static String constant(Object value) {
    return constantOf(value.getClass());
  }

  /** Returns the name of a class as {@link #constant} does for its instances. */
  public static String constantOf(Class<?> type) {
    return type.getSimpleName().replaceAll("(?<=[a-z])(?=[A-Z])", "_").toUpperCase(Locale.ROOT);
  }
}
