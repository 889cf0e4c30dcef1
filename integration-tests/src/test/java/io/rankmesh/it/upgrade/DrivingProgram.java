package io.rankmesh.it.upgrade;

import io.rankmesh.Mesh;
import io.rankmesh.World;
import io.rankmesh.WorldSpec;
import io.rankmesh.compute.Compute;
import io.rankmesh.compute.Op;
import io.rankmesh.compute.RankContext;
import io.rankmesh.compute.RankLocal;
import io.rankmesh.topology.SliceName;
import java.nio.charset.StandardCharsets;
import java.util.Scanner;

/**
 * Creates or finds a world with a rank on each of two hosts. For each word of its input, it runs a
 * job there, and prints that word and the process of each rank. For a word that begins with {@code
 * restart}, it first restarts the ranks.
 */
public final class DrivingProgram {
  private static final RankLocal<Long> PID = RankLocal.of(rank -> ProcessHandle.current().pid());

  record Result(long pid, int ranks) {}

  private DrivingProgram() {}

  public static void main(String[] args) {
    WorldSpec spec =
        WorldSpec.named("workers").withShape("host=2,slot=1").withJvmProcs().withRespawn();
    try (Mesh mesh = Mesh.connect();
        Scanner input = new Scanner(System.in, StandardCharsets.UTF_8)) {
      World world = mesh.getOrCreateWorld(spec).join();
      while (input.hasNext()) {
        String word = input.next();
        if (word.startsWith("restart")) {
          mesh.admin().restart(SliceName.parse("workers")).join();
        }
        System.out.println(word + " " + Compute.on(world).run(DrivingProgram::job).join().values());
      }
    }
  }

  private static Result job(RankContext rank) {
    return new Result(PID.get(rank), rank.allReduce(1, Op.SUM));
  }
}
