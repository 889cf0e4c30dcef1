package io.rankmesh.internal.settings;

import io.rankmesh.topology.Labels;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Reads and writes labels as text, such as {@code zone=a,rack=b}. A backslash makes a comma,
 * semicolon or blank part of a value.
 */
public final class LabelList {
  private static final Pattern COMMA = Pattern.compile("(?<!\\\\),");

  /** A second label that follows a blank or semicolon, and would become part of the first. */
  private static final Pattern WITHOUT_COMMA =
      Pattern.compile("(?<!\\\\)[;\\s](?=\\s*[\\w./-]+\\s*=)");

  private LabelList() {}

  /**
   * Parses one or more labels.
   *
   * @throws IllegalArgumentException as {@link Values} does, also if a key has two values
   */
  public static Labels parse(String text) {
    List<String> items = Stream.of(COMMA.split(text)).filter(item -> !item.isBlank()).toList();
    String form =
        items.size() > 1
            ? "look like key=value,key=value, with \\, for a comma in a value"
            : "look like key=value";
    Values.require(!items.isEmpty(), form, text);
    return merge(items.stream().map(item -> label(item, form, text)).toList());
  }

  private static Labels label(String item, String form, String text) {
    String[] parts = item.split("=", 2);
    String key = strip(parts[0]);
    // The selectors of Kubernetes, key!=value and key==value, would match nothing.
    Values.require(
        parts.length == 2 && !key.isEmpty() && !key.endsWith("!") && !parts[1].startsWith("="),
        form,
        text);
    String value = strip(parts[1]);
    Values.require(
        !WITHOUT_COMMA.matcher(value).find(),
        "have commas between labels, or \\ before a blank or semicolon in a value",
        text);
    return Labels.of(key, value.replaceAll("\\\\([,;\\s])", "$1"));
  }

  /** Also removes no-break spaces, which text from a web page or a chat may have. */
  private static String strip(String text) {
    return text.replaceAll("^[\\h\\v]+|[\\h\\v]+$", "");
  }

  /**
   * Returns all of these labels.
   *
   * @throws IllegalArgumentException if a key has two values
   */
  public static Labels merge(List<Labels> labels) {
    Map<String, String> all = new HashMap<>();
    for (Labels some : labels) {
      some.entries()
          .forEach((key, value) -> {
            String before = all.put(key, value);
            if (before != null && !before.equals(value)) {
              throw new IllegalArgumentException(
                  "%s has two values, %s and %s".formatted(key, before, value));
            }
          });
    }
    return new Labels(all);
  }

  /** Formats labels as {@link #parse} reads them. */
  public static String format(Labels labels) {
    return labels.entries().entrySet().stream()
        .map(label -> label.getKey() + "=" + escape(label.getValue()))
        .collect(Collectors.joining(","));
  }

  private static String escape(String value) {
    return WITHOUT_COMMA.matcher(value.replace(",", "\\,")).replaceAll("\\\\$0");
  }
}
