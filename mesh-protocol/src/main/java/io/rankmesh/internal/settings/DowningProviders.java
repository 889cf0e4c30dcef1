package io.rankmesh.internal.settings;

import com.typesafe.config.Config;

/** Distinguishes a standalone mesh from an embedded one by the configured Akka downing provider. */
public final class DowningProviders {
  public static final String PATH = "akka.cluster.downing-provider-class";

  private static final String OF_MESH = "io.rankmesh.internal.downing.MeshDowning";

  private DowningProviders() {}

  /** Returns whether the mesh decides which nodes to remove, as a standalone mesh does. */
  public static boolean isOfMesh(Config config) {
    return config.getString(PATH).equals(OF_MESH);
  }
}
