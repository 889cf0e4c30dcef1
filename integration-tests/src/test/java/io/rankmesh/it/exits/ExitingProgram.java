package io.rankmesh.it.exits;

import com.typesafe.config.ConfigFactory;
import io.rankmesh.Mesh;
import io.rankmesh.World;
import io.rankmesh.WorldSpec;
import io.rankmesh.compute.Compute;
import java.util.LinkedList;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;

/** Lets a JVM proc print, and then ends without closing its mesh. */
public final class ExitingProgram {
  static final int LINES = 20_000;

  @SuppressWarnings("JdkObsolete") // small objects leave no room in the heap
  private static final List<long[]> LEAK = new LinkedList<>();

  private ExitingProgram() {}

  public static void main(String[] args) throws Exception {
    if (args[0].equals("hang")) {
      Runtime.getRuntime().addShutdownHook(new Thread(new Semaphore(0)::acquireUninterruptibly));
      Thread.currentThread().join();
    }
    if (args[0].equals("linger")) {
      new Thread(new FutureTask<>(System.in::readAllBytes), "lingering").start();
      return;
    }
    if (args[0].equals("compute")) {
      Compute.on(Mesh.connect().createWorld(WorldSpec.named("w")).join())
          .execute(rank -> {
            System.out.println("computing");
            new Semaphore(0).acquire();
          })
          .join();
    }
    ClassLoader.getSystemClassLoader().loadClass(ExitingProgram.class.getName());
    System.setProperty("own.greeting", System.getProperty("greeting", ""));
    System.out.println(
        "pid "
            + ProcessHandle.current().pid()
            + ", "
            + ConfigFactory.load().getString("own.greeting"));
    World world = Mesh.connect().createWorld(WorldSpec.named("w").withJvmProcs()).join();
    if (args[0].equals("return")) {
      System.out.close();
    }
    Compute.on(world)
        .execute(rank -> {
          for (int line = 1; line <= LINES; line++) {
            System.out.println("line " + line);
          }
        })
        .join();
    switch (args[0]) {
      case "exit" -> System.exit(7);
      case "halt" -> Runtime.getRuntime().halt(8);
      case "leak" -> {
        new Thread(ExitingProgram::leak).start();
        Thread.currentThread().join();
      }
      default -> {}
    }
  }

  private static void leak() {
    while (true) {
      LEAK.add(new long[1000]);
    }
  }
}
