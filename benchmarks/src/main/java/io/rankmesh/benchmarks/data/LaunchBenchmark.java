package io.rankmesh.benchmarks.data;

import io.rankmesh.ActorMesh;
import io.rankmesh.Mesh;
import io.rankmesh.World;
import io.rankmesh.WorldSpec;
import io.rankmesh.benchmarks.data.Worker.Echo;
import io.rankmesh.benchmarks.data.Worker.Message;
import java.time.Duration;
import java.time.Instant;

/** Measures the time from the command {@code mesh run} to the first reply of four JVM procs. */
public final class LaunchBenchmark {
  private LaunchBenchmark() {}

  /** The argument is the time of the command, in milliseconds since 1970. */
  public static void main(String[] args) {
    Instant command = Instant.ofEpochMilli(Long.parseLong(args[0]));
    try (Mesh mesh = Mesh.connect()) {
      World world = mesh.createWorld(WorldSpec.named("launch").shape("slot=4").jvm()).join();
      ActorMesh<Message> workers = world.spawn("worker", Worker.TYPE, new Worker.Params()).join();
      workers
          .ask(byte[].class, replyTo -> new Echo(new byte[1], replyTo))
          .gather()
          .join()
          .valuesOrThrow();
      long millis = Duration.between(command, Instant.now()).toMillis();
      System.out.printf("first reply of 4 JVM procs after %.1f s%n", millis / 1000.0);
    }
  }
}
