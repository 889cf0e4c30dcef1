package com.example;

import io.rankmesh.*;
import io.rankmesh.compute.*;

public class Sum {
  static int addRanks(RankContext rank) {
    return rank.allReduce(rank.index(), Op.SUM);
  }

  public static void main(String[] args) {
    WorldSpec spec = WorldSpec.named("sum").withShape("host=2,slot=2").withSharedJvms();
    try (Mesh mesh = Mesh.connect()) {
      World world = mesh.createWorld(spec).join();
      System.out.println(Compute.on(world).run(Sum::addRanks).join().values()); // [6, 6, 6, 6]
    }
  }
}
