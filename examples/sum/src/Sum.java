import io.rankmesh.*;
import io.rankmesh.compute.*;

void main() {
  WorldSpec spec = WorldSpec.named("sum").withShape("host=2,slot=2").withSharedJvms();
  try (Mesh mesh = Mesh.connect()) {
    Compute compute = Compute.on(mesh.createWorld(spec).join());
    IO.println(compute.run(rank -> rank.allReduce(rank.index(), Op.SUM)).join().values());
  }
}
