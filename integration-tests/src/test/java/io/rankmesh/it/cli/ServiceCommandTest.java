package io.rankmesh.it.cli;

import static io.rankmesh.testing.Waiting.get;
import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.typed.javadsl.Behaviors;
import io.rankmesh.Mesh;
import io.rankmesh.cli.MainInThisJvm.Ran;
import io.rankmesh.it.RunningMesh;
import io.rankmesh.service.ServiceSpec;
import io.rankmesh.testkit.MeshTest;
import io.rankmesh.testkit.TestMesh;
import org.junit.jupiter.api.Test;

/** {@code mesh service scale}, on a service of two shards and two nodes. */
@MeshTest(hosts = 2)
class ServiceCommandTest {
  private final TestMesh mesh;

  ServiceCommandTest(TestMesh mesh) {
    this.mesh = mesh;
  }

  private static ServiceSpec<String> spec(String name) {
    return ServiceSpec.of(name, "shard=2", String.class, _ -> Behaviors.ignore());
  }

  private void declare(ServiceSpec<String> spec) {
    mesh.nodes().forEach(node -> Mesh.get(node).service(spec));
    mesh.nodes().forEach(node -> get(Mesh.get(node).service(spec).deliver("first")));
  }

  private Ran run(String arguments) {
    return RunningMesh.runAt(mesh.mesh().address(), arguments.split(" "));
  }

  private void assertFails(String arguments, String... parts) {
    Ran ran = run(arguments);
    assertThat(ran.exitCode()).as(ran.toString()).isEqualTo(1);
    assertThat(String.join("\n", ran.stderr())).contains(parts);
  }

  @Test
  void scalesUpAndDownAndSaysWhatKeepsAReplicaFromServing() {
    declare(spec("index").withReplicas(1));

    assertThat(run("service scale index 2 --shard 1").succeeds().stdout())
        .contains("index, shard 1: 2 of 2 replicas serving");
    assertThat(run("world show index").succeeds().stdout())
        .anyMatch(line -> line.endsWith("3 ranks"))
        .contains("shard 1: set to 2 replicas, whatever the nodes declare")
        .anyMatch(line -> line.matches(" +1 +1 +3 +SERVING .*"));
    assertFails("service scale index 3", "the number is set", "has no place");
    assertFails("service scale index 33", "choose from 1 to 32");
    assertThat(run("service scale index --reset").succeeds().stdout())
        .contains("index: 2 of 2 replicas serving");
  }

  @Test
  void refusesAServiceThatAllowsNoSecondMember() {
    declare(spec("ledger"));

    assertFails("service scale ledger 2", "withReplicas");
    assertThat(run("service scale ledger").exitCode()).isEqualTo(2);
  }
}
