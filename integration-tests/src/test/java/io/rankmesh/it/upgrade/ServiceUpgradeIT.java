package io.rankmesh.it.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.it.program.Installation;
import io.rankmesh.it.program.Program;
import io.rankmesh.testing.ReservedPorts;
import io.rankmesh.testing.Waiting;
import java.util.ArrayDeque;
import java.util.Deque;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/**
 * A service in an application. The control plane runs on the oldest node, so each build has it
 * beside a node of the other.
 */
class ServiceUpgradeIT extends TwoBuilds {
  private record Node(String name, int port, Program program) {}

  private final Deque<Node> nodes = new ArrayDeque<>();

  @Test
  @DisplayName("SY-16: an upgrade of Rankmesh and its rollback fail no query of a service")
  void failsNoQuery() {
    join(OLD, "a", "1.0.0");
    join(OLD, "b", "1.0.0");
    awaitAnswersOfAllNodes();

    replaceOldest(NEW, "c", "2.0.0");
    replaceOldest(NEW, "d", "2.0.0");
    replaceOldest(OLD, "e", "1.0.0");
    replaceOldest(OLD, "f", "1.0.0");

    assertNoFailure();
  }

  private Node join(Installation build, String name, String version) {
    int port = ReservedPorts.next();
    int seed = nodes.isEmpty() ? port : nodes.getLast().port();
    Program program =
        started(build.startProgram(ServingProgram.class, name, "" + port, "" + seed, version));
    nodes.add(new Node(name, port, program));
    return nodes.getLast();
  }

  private void replaceOldest(Installation build, String name, String version) {
    join(build, name, version).program().stdout().awaitLine("answered by ");
    terminate(nodes.removeFirst().program());
    awaitAnswersOfAllNodes();
  }

  private void awaitAnswersOfAllNodes() {
    String expected = "answered by " + nodes.stream().map(Node::name).toList();
    for (Node node : nodes) {
      Waiting.untilAsserted(() ->
          assertThat(node.program().stdout().lines())
              .filteredOn(line -> line.startsWith("answered by "))
              .endsWith(expected));
    }
    assertNoFailure();
  }

  private void assertNoFailure() {
    assertThat(programs.stream().flatMap(program -> program.stdout().lines().stream()))
        .noneMatch(line -> line.startsWith("query failed"));
  }
}
