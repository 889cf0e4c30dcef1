package io.rankmesh.it;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** References in and to the documentation resolve, and the defaults that it lists are true. */
class DocumentationTest {
  private static final Path CHECKOUT = Path.of("..");
  private static final Set<String> SKIPPED = Set.of(".git", ".idea", "target");
  private static final List<Path> FILES = files(CHECKOUT).toList();
  private static final List<Path> PAGES = FILES.stream().filter(DocumentationTest::isPage).toList();
  private static final Config DEFAULTS = ConfigFactory.defaultReference();

  /** The target of an inline link or of a link definition, unless it is a URL. */
  private static final Pattern LINK =
      Pattern.compile("(?m)(?:]\\(|^\\[[^]]+]: )(?![a-z]+:)([^)\\s]+)");

  private static final Pattern DOCS_PATH = Pattern.compile("(?<![\\w/.-])(docs/[\\w/.#-]*\\w)");
  private static final Pattern SETTING_WITH_DEFAULT =
      Pattern.compile("(?m)^\\| `(mesh\\.[a-z.-]+)` \\| `([^`]+)` \\|");
  private static final Pattern CODE_BLOCK = Pattern.compile("(?s)```.*?```");
  private static final Pattern HEADING = Pattern.compile("(?m)^#+ (.+)$");

  @Test
  void relativeLinksAndTheirAnchorsResolve() {
    assertThat(unresolved(PAGES, LINK, DocumentationTest::linkResolves)).isEmpty();
  }

  @Test
  void pagesThatCodeAndConfigurationMentionExist() {
    Path top = CHECKOUT.resolve("README.md");

    assertThat(unresolved(FILES, DOCS_PATH, (file, path) -> linkResolves(top, path))).isEmpty();
  }

  @Test
  void documentedDefaultsAreTheRealOnes() {
    String page = read(CHECKOUT.resolve("docs/reference/configuration.md"));

    assertThat(SETTING_WITH_DEFAULT.matcher(page).results())
        .isNotEmpty()
        .allSatisfy(row ->
            assertThat(DEFAULTS.getString(row.group(1))).as(row.group(1)).isEqualTo(row.group(2)));
  }

  /** Returns the references in the files that do not resolve, each with its file. */
  private static List<String> unresolved(
      List<Path> files, Pattern reference, BiPredicate<Path, String> resolves) {
    assertThat(files).anyMatch(file -> reference.matcher(read(file)).find());
    return files.stream()
        .flatMap(file ->
            matches(reference, read(file))
                .filter(target -> !resolves.test(file, target))
                .map(target -> CHECKOUT.relativize(file) + ": " + target))
        .toList();
  }

  private static boolean linkResolves(Path page, String link) {
    String[] parts = link.split("#", 2);
    Path target = parts[0].isEmpty() ? page : page.resolveSibling(parts[0]);
    return Files.exists(target) && (parts.length == 1 || anchors(target).contains(parts[1]));
  }

  /** Returns the anchors that GitHub derives from the headings of a page. */
  private static List<String> anchors(Path page) {
    return matches(HEADING, CODE_BLOCK.matcher(read(page)).replaceAll(""))
        .map(heading -> heading.toLowerCase(Locale.ROOT))
        .map(heading -> heading.replaceAll("[^\\w -]", "").replace(' ', '-'))
        .toList();
  }

  private static Stream<String> matches(Pattern pattern, String text) {
    return pattern.matcher(text).results().map(match -> match.group(1));
  }

  private static boolean isPage(Path file) {
    return file.toString().endsWith(".md");
  }

  private static Stream<Path> files(Path path) {
    if (!Files.isDirectory(path)) {
      return Stream.of(path).filter(Files::isRegularFile);
    }
    try (Stream<Path> children = Files.list(path)) {
      return children.toList().stream()
          .filter(child -> !SKIPPED.contains(child.getFileName().toString()))
          .flatMap(DocumentationTest::files);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Accepts binary files too. */
  private static String read(Path file) {
    try {
      return new String(Files.readAllBytes(file), StandardCharsets.UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
