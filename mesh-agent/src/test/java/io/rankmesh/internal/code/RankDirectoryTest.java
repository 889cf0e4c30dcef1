package io.rankmesh.internal.code;

import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import com.typesafe.config.ConfigFactory;
import io.rankmesh.admin.CodeJar;
import io.rankmesh.internal.os.PrivateDirectory;
import io.rankmesh.topology.ProcId;
import io.rankmesh.topology.ProcIncarnation;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** HA-42: only the unchanged copies of shipped files are deleted. */
class RankDirectoryTest {
  private static final ProcIncarnation PROC = new ProcIncarnation(ProcId.parse("train[0]"), 1);

  @TempDir Path cache;
  @TempDir Path home;

  private Path ranks;
  private Path script;
  private Path library;

  @BeforeEach
  void storeAScriptAndALibrary() throws IOException {
    ranks = home.resolve("ranks");
    script = Files.writeString(cache.resolve("script"), "old");
    library = cache.resolve("library");
    try (ZipOutputStream zip = new ZipOutputStream(Files.newOutputStream(library))) {
      zip.putNextEntry(new ZipEntry("model.py"));
    }
  }

  private RankDirectory create(String nameOfScript, Path... parents) throws IOException {
    List<CodeJar> files =
        Stream.of("lib/", nameOfScript).map(name -> new CodeJar(name, "a".repeat(64), 1)).toList();
    return RankDirectory.create(
        PROC, files, List.of(library, script), List.of(parents), Instant.now());
  }

  private RankDirectory create() throws IOException {
    return create("train.py", ranks);
  }

  private static List<String> tree(Path root) throws IOException {
    try (Stream<Path> all = Files.walk(root)) {
      return all.skip(1).map(path -> root.relativize(path).toString().replace('\\', '/')).toList();
    }
  }

  @Test
  void aProcessThatWritesOnlyBytecodeLeavesNothing() throws IOException {
    RankDirectory directory = create();
    Files.createFile(
        Files.createDirectory(directory.path().resolve("lib/__pycache__")).resolve("model.pyc"));

    assertThat(directory.deleteCopies()).isEmpty();
    assertThat(ranks).isEmptyDirectory();
    assertThat(tree(cache)).containsExactlyInAnyOrder("script", "library");
  }

  @Test
  void createdFilesStayWhereverTheyAre() throws IOException {
    RankDirectory directory = create();
    Files.createFile(directory.path().resolve(".hidden"));
    Files.createFile(directory.path().resolve("lib/weights"));
    Files.createDirectory(directory.path().resolve("out"));
    Files.move(directory.path().resolve("train.py"), directory.path().resolve("renamed"));

    assertThat(directory.deleteCopies()).isEqualTo(".hidden, lib, out and 1 more");
    assertThat(tree(directory.path()))
        .containsExactlyInAnyOrder(".hidden", "lib", "lib/weights", "out", "renamed");
  }

  @Test
  void aCopyThatIsChangedAtOnceToTheSameSizeStays() throws IOException {
    RankDirectory directory = create();
    Path copy = Files.writeString(directory.path().resolve("train.py"), "new");

    assertThat(directory.deleteCopies()).isEqualTo("train.py");
    assertThat(copy).hasContent("new");
  }

  @Test
  void aCopyThatIsReplacedByAnotherWithItsTimeStays() throws IOException {
    RankDirectory directory = create();
    Path path = directory.path();
    Files.move(path.resolve("train.py"), path.resolve("lib/model.py"), REPLACE_EXISTING);

    directory.deleteCopies();

    assertThat(path.resolve("lib/model.py")).hasContent("old");
  }

  @Test
  @DisabledOnOs(OS.WINDOWS)
  void aChosenPlaceKeepsItsPermissions() throws IOException {
    Set<PosixFilePermission> readable = PosixFilePermissions.fromString("rwxr-xr-x");
    Files.setPosixFilePermissions(Files.createDirectory(ranks), readable);

    create();

    assertThat(Files.getPosixFilePermissions(ranks)).isEqualTo(readable);
  }

  @Test
  @DisabledOnOs(OS.WINDOWS)
  void nothingIsDeletedThroughALink() throws IOException {
    RankDirectory directory = create();
    Path moved = Files.move(directory.path().resolve("lib"), home.resolve("published"));
    Files.createSymbolicLink(directory.path().resolve("lib"), moved);

    directory.deleteCopies();

    assertThat(moved.resolve("model.py")).exists();
  }

  @Test
  void theResultsOfARankSurviveItsNextStart() throws IOException {
    RankDirectory first = create();
    Path result = Files.createFile(first.path().resolve("model.txt"));
    first.deleteCopies();

    assertThat(create().deleteCopies()).isEmpty();
    assertThat(result).exists();
  }

  @Test
  void aReceiptThatACrashHasCutAnywhereCostsNoResult() throws IOException {
    Path result = Files.createFile(create().path().resolve("model.txt"));
    Path receipt = PrivateDirectory.list(cache, "*" + RankDirectory.RECEIPT).getFirst();
    byte[] whole = Files.readAllBytes(receipt);

    for (int length = 0; length <= whole.length; length++) {
      RankDirectory.deleteCopiesOf(Files.write(receipt, Arrays.copyOf(whole, length)));
      assertThat(receipt).doesNotExist();
    }

    assertThat(tree(result.getParent())).containsExactly("model.txt");
  }

  @Test
  void noFileIsWrittenOutsideTheDirectory() throws IOException {
    assertThatIOException()
        .isThrownBy(() -> create("../outside", ranks))
        .withMessageContaining("invalid file name");
    assertThat(ranks).isEmptyDirectory();
    assertThat(tree(cache)).containsExactlyInAnyOrder("script", "library");
  }

  @Test
  void theFirstPlaceThatCanBeWrittenIsUsed() throws IOException {
    Path belowAFile = script.resolve("ranks");

    assertThat(create("train.py", belowAFile, ranks).path()).hasParentRaw(ranks);
    assertThatIOException()
        .isThrownBy(() -> create("train.py", belowAFile))
        .withMessageContainingAll(script.toString(), "set mesh.code.rank-directory");
  }

  @Test
  void theDefaultPlaceIsInTheStateDirectoryAndNotInTheCache() {
    Map<String, String> variables = Map.of("HOME", home.toString(), "XDG_STATE_HOME", "");

    assertThat(CodeSettings.rankDirectories(ConfigFactory.defaultReference(), variables))
        .startsWith(home.resolve(".local/state/rankmesh/ranks"));
  }
}
