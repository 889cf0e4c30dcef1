package io.rankmesh.it.upgrade;

import static org.junit.jupiter.api.Assumptions.assumeFalse;

import io.rankmesh.it.program.Installation;
import io.rankmesh.it.program.Program;
import io.rankmesh.it.program.Signal;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;

/**
 * The base of tests that replace the nodes of another build with those of this one, and then roll
 * back. The system property {@code mesh.otherBuild} names the distribution of that build.
 */
@Tag("faults")
abstract class TwoBuilds {
  private static final String OTHER_BUILD = System.getProperty("mesh.otherBuild", "");
  static final Installation OLD = new Installation(Path.of(OTHER_BUILD), List.of());
  static final Installation NEW = Installation.current();

  final List<Program> programs = new ArrayList<>();

  @BeforeAll
  static void needsAnotherBuild() {
    assumeFalse(OTHER_BUILD.isEmpty(), "there is no other build; see scripts/upgrade-test");
  }

  @AfterEach
  void stop() {
    programs.forEach(Program::close);
  }

  Program started(Program program) {
    programs.add(program);
    return program;
  }

  static void terminate(Program program) {
    program.send(Signal.TERM);
    program.awaitExit();
  }
}
