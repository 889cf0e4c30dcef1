package io.rankmesh.it;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The numbers of the rows in docs/behaviours.md, and its links to tests. */
class ContractTest {
  private static final Path CHECKOUT = Path.of("..");
  private static final Path PAGE = CHECKOUT.resolve("docs/behaviours.md");
  private static final List<String> ROWS =
      firstGroups(Pattern.compile("^\\| ([A-Z]{2}-\\d+) \\|", Pattern.MULTILINE), PAGE).toList();
  private static final Pattern CITATION =
      Pattern.compile(
          ROWS.stream()
              .map(row -> row.substring(0, 2))
              .distinct()
              .collect(Collectors.joining("|", "\\b((?:", ")-\\d+)\\b")));
  private static final Pattern LINK_TO_TEST = Pattern.compile("\\[([^]]+)]\\(([^)]+\\.java)\\)");

  @Test
  void eachRowHasItsOwnNumber() {
    assertThat(ROWS).isNotEmpty().doesNotHaveDuplicates();
  }

  @Test
  void testsNameEachRowAndNoOther() throws IOException {
    assertThat(filesOfAllModules("src/test/java").stream().flatMap(ContractTest::citedRows))
        .hasSameElementsAs(ROWS);
  }

  @Test
  void mainCodeAndResourcesCiteNoRow() throws IOException {
    List<Path> files = filesOfAllModules("src/main");

    assertThat(files).isNotEmpty();
    assertThat(files.stream().flatMap(file -> citedRows(file).map(row -> file + " cites " + row)))
        .isEmpty();
  }

  @Test
  void eachLinkToATestNamesAMethodOfTheLinkedFile() throws IOException {
    assertThat(LINK_TO_TEST.matcher(Files.readString(PAGE)).results())
        .isNotEmpty()
        .allSatisfy(link ->
            assertThat(methods(PAGE.resolveSibling(link.group(2)))).contains(link.group(1)));
  }

  /** Returns the void methods of a file, as the text of a link names them. */
  private static Stream<String> methods(Path file) {
    String type = file.getFileName().toString().replace(".java", "");
    return firstGroups(Pattern.compile("^  void (\\w+)\\(", Pattern.MULTILINE), file)
        .map(method -> "`" + type + "." + method + "`");
  }

  private static Stream<String> citedRows(Path file) {
    return firstGroups(CITATION, file);
  }

  private static List<Path> filesOfAllModules(String directory) throws IOException {
    List<Path> found = new ArrayList<>();
    for (Path module : list(CHECKOUT)) {
      Path root = module.resolve(directory);
      if (Files.isDirectory(root)) {
        try (Stream<Path> files = Files.walk(root)) {
          files.filter(Files::isRegularFile).forEach(found::add);
        }
      }
    }
    return found;
  }

  private static List<Path> list(Path directory) throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      return files.toList();
    }
  }

  private static Stream<String> firstGroups(Pattern pattern, Path file) {
    try {
      // Accepts any bytes, because resources may be binary.
      return pattern
          .matcher(Files.readString(file, StandardCharsets.ISO_8859_1))
          .results()
          .map(hit -> hit.group(1));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
