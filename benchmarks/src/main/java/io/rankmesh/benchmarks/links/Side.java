package io.rankmesh.benchmarks.links;

/** Executes the commands in one of the two JVMs. */
@FunctionalInterface
interface Side {
  /**
   * Executes a command and returns its reply. Blocks until the command is completed.
   *
   * @param words a command and its arguments
   */
  String reply(String... words) throws Exception;
}
