package io.rankmesh.compute;

import java.nio.file.Path;

/** Writes the files of one rank for {@link RankContext#checkpoint(Object, FileSaver)}. */
@FunctionalInterface
public interface FileSaver {
  /**
   * Writes files and subdirectories, and closes them. Runs on the thread of the job's function, and
   * may call collectives if it does so on all ranks.
   *
   * @param directory empty, and for this rank and this call alone
   */
  void save(Path directory) throws Exception;
}
