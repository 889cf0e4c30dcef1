package com.example.search;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.typesafe.config.ConfigFactory;
import com.zaxxer.hikari.HikariDataSource;
import io.rankmesh.topology.Shape;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Loads indexes with any number of shards from {@code three-shards.zip}, which an earlier release
 * has written. Its database has 13 documents with "pear", and its shards have all but "late".
 */
class ShardCountTest {
  @TempDir Path files;
  private final HikariDataSource database = new HikariDataSource();
  private final Documents documents = new Documents(database);

  @BeforeEach
  void unpack() throws IOException {
    try (var zip = new ZipInputStream(getClass().getResourceAsStream("/three-shards.zip"))) {
      for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
        if (entry.isDirectory()) {
          Files.createDirectories(files.resolve(entry.getName()));
        } else {
          Files.copy(zip, files.resolve(entry.getName()));
        }
      }
    }
    database.setJdbcUrl("jdbc:h2:" + files.resolve("search"));
    database.setMaximumPoolSize(1);
  }

  @AfterEach
  void close() {
    database.close();
  }

  /** Loads each shard, checks that its hits belong there, and returns the hits of all. */
  private List<String> loadAndFind(ShardDirectories index, String word) throws Exception {
    Shape shards = Shape.parse("shard=" + index.count());
    List<String> ids = new ArrayList<>();
    for (int shard = 0; shard < index.count(); shard++) {
      try (ShardIndex loaded = ShardIndex.load(documents, shards.point(shard), index.of(shard))) {
        for (Replica.Hit hit : loaded.search(word, /* limit= */ 100, /* timeout= */ () -> false).best()) {
          assertEquals(shard, shards.rankOfKey(hit.id()));
          ids.add(hit.id());
        }
      }
    }
    return ids;
  }

  /** Changes all documents unnoticed, so that only a build from scratch loses their words. */
  private void eraseTexts() throws SQLException {
    try (Connection connection = database.getConnection()) {
      connection.createStatement().execute("UPDATE documents SET body = '' WHERE id <> 'late'");
    }
  }

  @Test
  void theDefaultSettingsOpenTheShardsOfAnEarlierRelease() throws Exception {
    var settings =
        ConfigFactory.parseMap(Map.of("directory", files.resolve("node").toString()))
            .withFallback(ConfigFactory.load().getConfig("search"));
    IndexSettings index = IndexSettings.readAll(settings).getFirst();
    var directories = new ShardDirectories(index.directory(), index.shards());
    eraseTexts();

    assertEquals("index", index.name());
    assertEquals(Set.of(0, 1, 2), directories.list());
    assertEquals(13, loadAndFind(directories, "pear").size());
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 4, 6})
  void anIndexHasEachDocumentOnceAndContinuesFromItsCommit(int shards) throws Exception {
    var index = new ShardDirectories(files.resolve("node/other"), shards);
    assertEquals(13, loadAndFind(index, "pear").size());
    assertEquals(Set.copyOf(IntStream.range(0, shards).boxed().toList()), index.list());

    eraseTexts();
    documents.put("note-0", "plum");

    assertEquals(12, loadAndFind(index, "pear").size());
    assertEquals(List.of("note-0"), loadAndFind(index, "plum"));
  }

  @Test
  void theFilesOfAnotherNumberOfShardsAreReplaced() throws Exception {
    var index = new ShardDirectories(files.resolve("node"), /* count= */ 6);

    assertEquals(13, loadAndFind(index, "pear").size());
  }

  @Test
  void aShardReadsOneLogIfTheNumberOfShardsIsAMultipleOfThree() {
    assertArrayEquals(new int[] {1}, Documents.logsOf(Shape.parse("shard=3").point(1)));
    assertArrayEquals(new int[] {1}, Documents.logsOf(Shape.parse("shard=6").point(4)));
  }
}
