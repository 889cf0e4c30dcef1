package io.rankmesh.it.program;

import io.rankmesh.testing.Prerequisites;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** Finds Python interpreters. */
public final class Python {
  private Python() {}

  /** Returns an interpreter that can import the module, or skips or fails the test. */
  public static String with(String module, String debianPackage) {
    for (String python : List.of("python3", "/usr/bin/python3")) {
      List<String> imports = List.of(python, "-c", "import " + module);
      try (Program program = Program.start(Path.of(""), Map.of(), imports)) {
        if (program.awaitExit() == 0) {
          return python;
        }
      }
    }
    throw Prerequisites.missing("no python3 has " + module + " (Debian: " + debianPackage + ")");
  }
}
