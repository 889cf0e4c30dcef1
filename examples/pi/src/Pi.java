import io.rankmesh.*;
import io.rankmesh.compute.*;

static final int STEPS = 1_000_000;

// Static, because an instance method would make each rank need a copy of the program's object.
static double integrate(RankContext rank) {
  double part = 0;
  for (int i = rank.index(); i < STEPS; i += rank.size()) {
    double x = (i + 0.5) / STEPS;
    part += 4 / (1 + x * x) / STEPS;
  }
  return rank.allReduce(part, Op.SUM);
}

void main() {
  WorldSpec spec = WorldSpec.named("pi").withShape("host=2,slot=2").withSharedJvms();
  try (Mesh mesh = Mesh.connect()) {
    World world = mesh.createWorld(spec).join();
    double pi = Compute.on(world).run(rank -> integrate(rank)).join().get(0);
    IO.println("pi is about " + (float) pi);
  }
}
