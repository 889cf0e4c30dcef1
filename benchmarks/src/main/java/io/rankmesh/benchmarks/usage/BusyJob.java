package io.rankmesh.benchmarks.usage;

import io.rankmesh.ActorMesh;
import io.rankmesh.World;
import io.rankmesh.WorldSpec;
import io.rankmesh.benchmarks.casts.Member;
import io.rankmesh.compute.Compute;
import io.rankmesh.compute.Op;
import java.io.IOException;
import java.nio.file.Path;
import java.util.SplittableRandom;

/** A job that keeps the machine busy, and counts its {@link Steps} until they are stopped. */
enum BusyJob {
  ALLREDUCE("allReduce of 4 B on 4 JVM procs") {
    @Override
    WorldSpec world(WorldSpec named, String file) {
      return named.shape("slot=4").jvm();
    }

    @Override
    void run(World world, String file) {
      Compute.on(world)
          .execute(
              rank -> {
                Steps steps = new Steps(file);
                int stopped = 0;
                while (stopped == 0) {
                  stopped = rank.allReduce(steps.next() ? 0 : 1, Op.SUM);
                }
              })
          .join();
    }
  },
  CASTS("casts to 1,000 local procs") {
    @Override
    WorldSpec world(WorldSpec named, String file) {
      return named.shape("slot=1000").local();
    }

    @Override
    void run(World world, String file) throws IOException {
      ActorMesh<Member.Message> members =
          world.spawn("member", Member.TYPE, new Member.Params(false)).join();
      Steps steps = new Steps(file);
      while (steps.next()) {
        for (int tick = 0; tick < 10; tick++) {
          members.cast(new Member.Tick(tick));
        }
        members.ask(Long.class, Member.Count::new).reduce(0L, Long::sum).join().valueOrThrow();
      }
    }
  },
  PROGRAM("a CPU-bound program on each core") {
    @Override
    WorldSpec world(WorldSpec named, String file) {
      String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
      String classPath = System.getProperty("java.class.path");
      return named
          .shape("slot=" + Runtime.getRuntime().availableProcessors())
          .program(java, "-cp", classPath, Program.class.getName(), file);
    }

    @Override
    void run(World world, String file) {}
  };

  final String text;

  BusyJob(String text) {
    this.text = text;
  }

  abstract WorldSpec world(WorldSpec named, String file);

  /** Does the work that the ranks do not start on their own, and leaves the world running. */
  abstract void run(World world, String file) throws IOException;

  /** Computes, and then sleeps until its world is stopped. */
  static final class Program {
    private Program() {}

    public static void main(String[] args) throws IOException, InterruptedException {
      Steps steps = new Steps(args[0]);
      SplittableRandom random = new SplittableRandom();
      while (steps.next()) {
        random.doubles(10_000).sum();
      }
      Thread.sleep(Long.MAX_VALUE);
    }
  }
}
