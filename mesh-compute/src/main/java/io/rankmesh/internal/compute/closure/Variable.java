package io.rankmesh.internal.compute.closure;

import io.rankmesh.internal.settings.Settings;
import java.util.Map;
import java.util.regex.Pattern;

/** An environment variable or a system property that a function names. */
public record Variable(String name, boolean isProperty) {
  /** The names that describe a machine, a process or a rank, and so are no input of a job. */
  private static final Pattern OF_THE_PLACE =
      Pattern.compile(
          "(java|jdk|sun|os|user|file|line|path|native)[.].*|(SLURM|MESH|RANKMESH|KUBERNETES|MASTER)_.*"
              + "|HOSTNAME|HOME|USER|PWD|PATH|TMPDIR|POD_(NAME|IP)|CUDA_VISIBLE_DEVICES"
              + "|(LOCAL_|GROUP_)?(RANK|WORLD_SIZE)");

  /**
   * Returns whether the ranks are meant to have another value than the driver.
   *
   * @param ofWorld the inputs of the world, which has its own digest of each variable that it sets
   */
  boolean isOfRanks(Map<String, String> ofWorld) {
    return OF_THE_PLACE.matcher(name).matches()
        || ofWorld.containsKey((isProperty ? "option -D" : "variable ") + name);
  }

  boolean isSecret() {
    return Settings.isSecret(name);
  }

  @Override
  public String toString() {
    return (isProperty ? "the system property " : "the environment variable ") + name;
  }
}
