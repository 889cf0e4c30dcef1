package io.rankmesh.internal.shell;

import java.lang.module.ResolvedModule;
import java.nio.file.Path;
import java.util.stream.Stream;

/** Where this JVM finds an application, besides the jars and classes of its class path. */
public final class LaunchPaths {
  /**
   * System property with the directories that are on the class path only so that a source file
   * finds its resources. They may hold anything else too, so they are never read whole.
   */
  public static final String SEARCHED = "mesh.run.searched";

  private LaunchPaths() {}

  /** Returns the files of this JVM's modules that are not the JDK's. */
  public static Stream<Path> modulePath() {
    return ModuleLayer.boot().configuration().modules().stream()
        .map(ResolvedModule::reference)
        .flatMap(module -> module.location().stream())
        .filter(location -> location.getScheme().equals("file"))
        .map(Path::of)
        .sorted();
  }
}
