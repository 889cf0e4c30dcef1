package com.example.search;

import io.rankmesh.actor.LocalShards;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.lucene.util.IOUtils;

/** The indexes on this node's disk, with one directory for each shard. */
record ShardDirectories(Path root) implements LocalShards {

  Path of(int shard) {
    return root.resolve("shard-" + shard);
  }

  @Override
  public Set<Integer> list() {
    return IntStream.range(0, Replica.SHARDS.size())
        .filter(shard -> Files.isDirectory(of(shard)))
        .boxed()
        .collect(Collectors.toSet());
  }

  @Override
  public void delete(int shard) throws IOException {
    IOUtils.rm(of(shard));
  }
}
