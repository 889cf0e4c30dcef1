package io.rankmesh;

import io.rankmesh.admin.ProcExit;
import io.rankmesh.topology.ValueMesh;
import java.util.List;

/** The example of the page about programs. */
final class ProgramsExample {
  private ProgramsExample() {}

  static List<Integer> run(Mesh mesh) {
    WorldSpec spec =
        WorldSpec.named("workers").withShape("slot=3").withProgram("sh", "-c", "echo $RANK");
    World world = mesh.createWorld(spec).join(); // the programs have started
    ValueMesh<ProcExit> exits = world.exits().join(); // all have exited
    List<Integer> codes = exits.map(ProcExit::code).values(); // 0, 0, 0
    return codes;
  }
}
