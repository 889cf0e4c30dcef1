package io.rankmesh.it.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.it.RunningMesh;
import io.rankmesh.it.program.Installation;
import io.rankmesh.it.program.Program;
import io.rankmesh.it.program.Signal;
import io.rankmesh.testing.ReservedPorts;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A standalone mesh with a world, whose jobs are started by a program of each build. */
@Tag("nightly")
class StandaloneUpgradeIT extends TwoBuilds {
  private final List<Integer> ports = Stream.generate(ReservedPorts::next).limit(3).toList();
  private final List<String> seeds = ports.stream().map(port -> "127.0.0.1:" + port).toList();
  private final Map<Integer, Program> systems = new HashMap<>();
  private int jobs;

  @TempDir private Path stores;

  @Test
  @DisplayName("SY-16: an upgrade of a standalone mesh and its rollback keep its world and store")
  void keepsARunningWorld() {
    ports.forEach(port -> startSystem(OLD, port));
    Program firstHost = startHost(OLD);
    Program secondHost = startHost(OLD);
    Program oldDriver = startDriver(OLD);
    runJob(oldDriver);

    // The control plane of each build admits a host of the other, and later takes one over.
    replaceHost(firstHost, NEW);
    String ranksBeforeUpgrade = runJob(oldDriver);
    replaceControlPlane(NEW, oldDriver, ranksBeforeUpgrade);
    assertThat(restartRanks(oldDriver)).isNotEqualTo(ranksBeforeUpgrade);

    replaceHost(secondHost, OLD);
    Program newDriver = startDriver(NEW);
    String ranksBeforeRollback = runJob(newDriver);
    assertThat(runJob(oldDriver)).isEqualTo(ranksBeforeRollback);
    replaceControlPlane(OLD, newDriver, ranksBeforeRollback);
    assertThat(restartRanks(newDriver)).isNotEqualTo(ranksBeforeRollback);

    // With no other node left, only the files that the old build has written know the world.
    String ranks = runJob(oldDriver);
    systems.values().forEach(system -> system.send(Signal.KILL));
    systems.values().forEach(Program::awaitExit);
    ports.forEach(port -> startSystem(NEW, port));
    assertThat(runJob(oldDriver)).isEqualTo(ranks);
  }

  /** Restarts one node after the other with its store, which must not restart any rank. */
  private void replaceControlPlane(Installation build, Program driver, String ranks) {
    for (int port : ports) {
      terminate(systems.get(port));
      RunningMesh.addressOf("system", startSystem(build, port));
      assertThat(runJob(driver)).isEqualTo(ranks);
    }
  }

  private void replaceHost(Program host, Installation build) {
    RunningMesh.addressOf("host", startHost(build));
    terminate(host);
  }

  private Program startSystem(Installation build, int port) {
    Path store = stores.resolve("store-" + port);
    systems.put(port, startNode(build, "system", "--port=" + port, "--store=" + store));
    return systems.get(port);
  }

  private Program startHost(Installation build) {
    return startNode(build, "host");
  }

  private Program startNode(Installation build, String... arguments) {
    return started(
        build.start(
            Stream.concat(Stream.of(arguments), seeds.stream().map("--seed="::concat))
                .toArray(String[]::new)));
  }

  private Program startDriver(Installation build) {
    systems.values().forEach(system -> RunningMesh.addressOf("system", system));
    String[] seedNodes =
        seeds.stream()
            .map(seed ->
                "akka.cluster.seed-nodes.%s=akka://mesh@%s".formatted(seeds.indexOf(seed), seed))
            .toArray(String[]::new);
    return started(build.with(seedNodes).startProgram(DrivingProgram.class));
  }

  /** Has the control plane start procs on hosts of the other build, and runs a job on them. */
  private String restartRanks(Program driver) {
    return run(driver, "restart" + ++jobs);
  }

  private String runJob(Program driver) {
    return run(driver, "job" + ++jobs);
  }

  /** Returns the result of each rank, with its process. */
  private static String run(Program driver, String name) {
    driver.type(name + "\n");
    String result = driver.stdout().awaitLine(name + " ").substring(name.length());
    assertThat(result).contains("ranks=2");
    return result;
  }
}
