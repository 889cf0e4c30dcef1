package com.example.search;

import com.typesafe.config.Config;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** An entry of {@code search.indexes}, which application.conf explains. */
record IndexSettings(
    String name, int shards, int replicas, Path directory, long shardSize, Duration returnTimeout) {

  /**
   * Reads and checks all entries.
   *
   * @param search the section {@code search} of the configuration
   */
  static List<IndexSettings> readAll(Config search) {
    List<IndexSettings> all =
        search.getConfigList("indexes").stream().map(it -> read(it.withFallback(search))).toList();
    if (all.stream().map(IndexSettings::name).distinct().count() < all.size()
        || all.stream().map(IndexSettings::directory).distinct().count() < all.size()) {
      throw new IllegalArgumentException(
          "each of search.indexes needs a name and a subdirectory of its own: " + all);
    }
    String answering = search.getString("answering-index");
    if (all.stream().noneMatch(index -> index.name().equals(answering))) {
      throw new IllegalArgumentException(
          "search.answering-index is " + answering + ", which is not among search.indexes");
    }
    return all;
  }

  private static IndexSettings read(Config index) {
    return new IndexSettings(
        index.getString("name"),
        index.getInt("shards"),
        index.getInt("replicas"),
        Path.of(index.getString("directory"), index.getString("subdirectory")).normalize(),
        index.getBytes("shard-size"),
        index.getDuration("return-timeout"));
  }
}
