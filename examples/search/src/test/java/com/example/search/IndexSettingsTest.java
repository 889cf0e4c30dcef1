package com.example.search;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.typesafe.config.ConfigFactory;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

class IndexSettingsTest {
  private static final String OLD = "{name = index, shards = 3, subdirectory = \".\"}";

  private static List<IndexSettings> read(String... indexes) {
    return IndexSettings.readAll(
        ConfigFactory.parseString("directory = data, indexes = " + List.of(indexes))
            .withFallback(ConfigFactory.load().getConfig("search")));
  }

  private static void assertRefused(String reason, String... indexes) {
    var refusal = assertThrows(IllegalArgumentException.class, () -> read(indexes));
    assertTrue(refusal.getMessage().contains(reason), refusal.getMessage());
  }

  @Test
  void eachIndexHasItsOwnDirectoryAndSize() {
    var all = read(OLD, "{name = index6, shards = 6, subdirectory = six, shard-size = 50 MiB}");

    assertEquals(Path.of("data"), all.getFirst().directory());
    assertEquals(100 << 20, all.getFirst().shardSize());
    assertEquals(Path.of("data/six"), all.getLast().directory());
    assertEquals(50 << 20, all.getLast().shardSize());
  }

  @Test
  void anIndexMayHaveItsOwnNumberOfReplicas() {
    var all = read(OLD, "{name = index6, shards = 6, subdirectory = six, replicas = 3}");

    assertEquals(List.of(2, 3), all.stream().map(IndexSettings::replicas).toList());
  }

  @Test
  void twoIndexesShareNeitherANameNorADirectory() {
    assertRefused("of its own", OLD, "{name = index, shards = 6, subdirectory = six}");
    assertRefused("of its own", OLD, "{name = index6, shards = 6, subdirectory = \"\"}");
  }

  @Test
  void theAnsweringIndexMustBeDeclared() {
    assertRefused("answering-index", "{name = index6, shards = 6, subdirectory = six}");
  }
}
