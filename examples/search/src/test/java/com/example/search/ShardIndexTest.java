package com.example.search;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.zaxxer.hikari.HikariDataSource;
import io.rankmesh.topology.Shape;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Loads a shard from a directory that an earlier load has left. */
class ShardIndexTest {
  private static final String ID = "note";

  @TempDir Path directory;
  private final HikariDataSource database = RoutesTest.emptyDatabase();
  private final Documents documents = new Documents(database);

  @BeforeEach
  void loadOnce() throws Exception {
    documents.put(ID, "pear");
    assertEquals(1, loadAndCount(documents, "pear"));
  }

  @AfterEach
  void close() {
    database.close();
  }

  private int loadAndCount(Documents source, String word) throws IOException, SQLException {
    Shape shards = Shape.parse("shard=3");
    try (ShardIndex index =
        ShardIndex.load(source, shards.point(shards.rankOfKey(ID)), directory)) {
      return index.search(word, /* limit= */ 1, /* timeout= */ () -> false).total();
    }
  }

  @Test
  void itReadsOnlyTheChangesSinceItsLastCommit() throws Exception {
    try (Connection connection = database.getConnection()) {
      connection.createStatement().execute("UPDATE documents SET body = 'never read'");
    }
    assertEquals(1, loadAndCount(documents, "pear"));

    documents.put(ID, "plum");
    assertEquals(1, loadAndCount(documents, "plum"));
  }

  @Test
  void itReplacesAnyDamagedFile() throws Exception {
    for (String name : new String[] {"segments_", ".si", ".cfe", ".cfs"}) {
      try (Stream<Path> files = Files.list(directory)) {
        Path file =
            files.filter(it -> it.getFileName().toString().contains(name)).findAny().orElseThrow();
        byte[] bytes = Files.readAllBytes(file);
        bytes[bytes.length / 2] ^= 1;
        Files.write(file, bytes);
      }

      assertEquals(1, loadAndCount(documents, "pear"));
    }
  }

  @Test
  void itReplacesADamagedLock() throws Exception {
    Files.writeString(directory.resolve("write.lock"), "junk");

    assertEquals(1, loadAndCount(documents, "pear"));
  }

  @Test
  void itReplacesTheIndexOfAnotherDatabase() throws Exception {
    try (HikariDataSource other = RoutesTest.emptyDatabase()) {
      new Documents(other).put(ID, "plum");

      assertEquals(1, loadAndCount(new Documents(other), "plum"));
    }
  }
}
