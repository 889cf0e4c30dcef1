package io.rankmesh.testing;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Compares the code blocks of the documentation with the code that tests run. */
public final class Documentation {
  private static final Path CHECKOUT = Path.of("..");

  private Documentation() {}

  /**
   * Returns the code blocks of a page, in order.
   *
   * @param page path in the repository, such as {@code docs/how-to/use-actors.md}
   * @param language as after the backticks, such as {@code java}
   */
  public static List<String> blocks(String page, String language) {
    Pattern block = Pattern.compile("```" + language + "\n(.*?)```", Pattern.DOTALL);
    return block.matcher(read(CHECKOUT.resolve(page))).results().map(hit -> hit.group(1)).toList();
  }

  /** Asserts that each Java block of a page is part of one of the files, apart from indentation. */
  public static void assertJavaIsPartOf(String page, Path... sources) {
    assertArePartOf(blocks(page, "java"), sources);
  }

  /** Like {@link #assertJavaIsPartOf}, for the examples in the Javadoc of a file. */
  public static void assertJavadocIsPartOf(Path file, Path... sources) {
    String text = read(file).replaceAll("(?m)^ *\\*", "");
    Pattern example = Pattern.compile("<pre>\\{@code\n(.*?)}</pre>", Pattern.DOTALL);
    assertArePartOf(example.matcher(text).results().map(hit -> hit.group(1)).toList(), sources);
  }

  private static void assertArePartOf(List<String> blocks, Path... sources) {
    List<String> tested = Stream.of(sources).map(source -> unindented(read(source))).toList();
    assertThat(blocks)
        .isNotEmpty()
        .allSatisfy(block ->
            assertThat(tested).as(block).anyMatch(source -> source.contains(unindented(block))));
  }

  private static String unindented(String code) {
    return code.lines().map(String::strip).collect(Collectors.joining("\n"));
  }

  private static String read(Path file) {
    try {
      return Files.readString(file);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
