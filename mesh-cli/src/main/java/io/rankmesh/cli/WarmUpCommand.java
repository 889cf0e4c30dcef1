package io.rankmesh.cli;

import com.typesafe.config.ConfigFactory;
import io.rankmesh.Mesh;
import io.rankmesh.TlsKeys;
import io.rankmesh.World;
import io.rankmesh.WorldSpec;
import io.rankmesh.cli.application.Application;
import io.rankmesh.cli.application.ApplicationLoader;
import io.rankmesh.cli.application.Examples;
import io.rankmesh.cli.options.TlsOptions;
import io.rankmesh.compute.Compute;
import io.rankmesh.compute.Op;
import io.rankmesh.internal.launch.LocalMesh;
import io.rankmesh.internal.os.TemporaryFiles;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/**
 * {@code mesh warm-up}: runs a small mesh, common commands and a job in one JVM, so that the JVM
 * can archive the classes that they load. The commands attach as clients, which loads remoting too.
 */
@Command(
    name = "warm-up",
    hidden = true,
    description = "Runs a small mesh in this JVM, to create a class data archive.")
final class WarmUpCommand implements Callable<Integer> {
  private static final List<String> COMMANDS =
      List.of(
          "world create warm --shape slot=2 --label a=b",
          "world list --json",
          "world list",
          "world show warm",
          "world show warm --json",
          "watch --for 100ms",
          "watch --for 100ms --json",
          "world stop warm");

  @Spec private CommandSpec spec;

  @Override
  public Integer call() throws Exception {
    // The user's keys must not become part of a container image.
    System.setProperty(TlsOptions.SETTING, TlsKeys.temporary().directory().toString());
    ConfigFactory.invalidateCaches();
    Application wordCount = Examples.wordCount();
    ApplicationLoader.add(wordCount.classPath());
    Path file = TemporaryFiles.newFile("mesh-warm-up", ".txt");
    try (LocalMesh local = LocalMesh.start()) {
      Files.writeString(file, "a few words, a few times");
      String address = local.mesh().address();
      COMMANDS.forEach(command -> run(command + " --seed " + address));
      run("run --seed " + address + " --shape slot=2 -- true");
      System.setProperty("akka.cluster.seed-nodes.0", address);
      System.setProperty("akka.remote.artery.canonical.hostname", "127.0.0.1");
      ConfigFactory.invalidateCaches();
      runJob();
      Class<?> main =
          Thread.currentThread().getContextClassLoader().loadClass(wordCount.mainClass());
      return new CommandLine(main)
          .execute("--shape=host=1,slot=2", "--procs=local", file.toString());
    } finally {
      Files.delete(file);
    }
  }

  /**
   * Runs a small job to load its classes. The function captures an array that is large enough to
   * travel over a data connection.
   */
  private static void runJob() {
    byte[] large = new byte[1 << 20];
    try (Mesh mesh = Mesh.connect()) {
      World world = mesh.createWorld(WorldSpec.named("job").withShape("slot=2")).join();
      Compute.on(world).run(rank -> rank.allReduce(large.length, Op.SUM)).join();
      world.stop().join();
    }
  }

  private void run(String command) {
    int code = spec.root().commandLine().execute(command.split(" "));
    if (code != ExitCode.OK) {
      throw new IllegalStateException("mesh " + command + " exited with " + code);
    }
  }
}
