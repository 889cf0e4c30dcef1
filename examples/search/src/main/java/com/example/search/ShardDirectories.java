package com.example.search;

import io.rankmesh.service.LocalShards;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Set;
import org.apache.lucene.index.SegmentInfos;
import org.apache.lucene.store.FSDirectory;
import org.apache.lucene.util.IOUtils;

/** The shards of one index on this node's disk, with a directory for each. */
record ShardDirectories(Path root, int count) implements LocalShards {

  Path of(int shard) {
    return root.resolve("shard-" + shard);
  }

  /** Lists the indexes that have a commit, from which a load can continue. */
  @Override
  public Set<Integer> list() throws IOException {
    Set<Integer> shards = new HashSet<>();
    for (int shard = 0; shard < count; shard++) {
      if (Files.isDirectory(of(shard))
          && SegmentInfos.getLastCommitGeneration(FSDirectory.listAll(of(shard))) > 0) {
        shards.add(shard);
      }
    }
    return shards;
  }

  @Override
  public void delete(int shard) throws IOException {
    IOUtils.rm(of(shard));
  }
}
