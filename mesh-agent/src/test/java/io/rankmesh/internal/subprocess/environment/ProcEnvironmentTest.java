package io.rankmesh.internal.subprocess.environment;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.rankmesh.protocol.host.ClusterNode;
import io.rankmesh.topology.ProcId;
import io.rankmesh.topology.Shape;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ProcEnvironmentTest {
  private static final String ADDRESS = "akka://mesh@127.0.0.1:25520";
  private static final Shape SHAPE = Shape.parse("host=2,gpu=4");
  private static final ProcEnvironment ENVIRONMENT =
      new ProcEnvironment(
          ProcId.parse("train[5]"), 1234567890123L, new ClusterNode(ADDRESS, -42), SHAPE, 1, false);

  @Test
  void setsEveryVariable() {
    assertThat(ENVIRONMENT.variables())
        .containsOnly(
            Map.entry("MESH_WORLD_ID", "train"),
            Map.entry("MESH_PROC_ID", "train[5]"),
            Map.entry("MESH_BOOTSTRAP_ADDR", "akka://mesh@127.0.0.1:25520"),
            Map.entry("MESH_HOST_UID", "-42"),
            Map.entry("MESH_WORLD_SIZE", "8"),
            Map.entry("MESH_WORLD_SHAPE", "host=2,gpu=4"),
            Map.entry("MESH_RANK", "5"),
            Map.entry("MESH_LOCAL_RANK", "1"),
            Map.entry("MESH_INCARNATION", "1234567890123"));
  }

  @Test
  @DisplayName("a JVM proc learns that its restart was planned")
  void passesAPlannedRestart() {
    ProcEnvironment successor =
        new ProcEnvironment(ENVIRONMENT.proc(), 2, ENVIRONMENT.host(), SHAPE, 1, true);

    assertThat(ProcEnvironment.from(successor.variables())).isEqualTo(successor);
  }

  @Test
  void readsTheVariablesThatItSets() {
    Map<String, String> variables = new HashMap<>(ENVIRONMENT.variables());
    variables.put("PATH", "/bin");

    assertThat(ProcEnvironment.from(variables)).isEqualTo(ENVIRONMENT);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "MESH_WORLD_ID",
        "MESH_PROC_ID",
        "MESH_BOOTSTRAP_ADDR",
        "MESH_HOST_UID",
        "MESH_WORLD_SIZE",
        "MESH_WORLD_SHAPE",
        "MESH_RANK",
        "MESH_LOCAL_RANK",
        "MESH_INCARNATION"
      })
  void theErrorNamesAMissingVariable(String name) {
    Map<String, String> variables = new HashMap<>(ENVIRONMENT.variables());
    variables.remove(name);

    assertThatIllegalArgumentException()
        .isThrownBy(() -> ProcEnvironment.from(variables))
        .withMessageStartingWith(name + " is not set; it must be ");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "MESH_WORLD_ID | test | must be train",
        "MESH_PROC_ID | train | must be a proc such as train[3], with a rank in host=2,gpu=4",
        "MESH_PROC_ID | train[8] | must be a proc such as train[3], with a rank in host=2,gpu=4",
        "MESH_BOOTSTRAP_ADDR | 127.0.0.1:25520 | must be akka://mesh@127.0.0.1:25520",
        "MESH_HOST_UID | one | must be an integer",
        "MESH_WORLD_SIZE | 7 | must be 8",
        "MESH_WORLD_SHAPE | host=two | must be a shape such as host=2,gpu=4",
        "MESH_WORLD_SHAPE | unknown | must be a shape such as host=2,gpu=4",
        "MESH_RANK | 4 | must be 5",
        "MESH_LOCAL_RANK | one | must be an integer in 0..7",
        "MESH_LOCAL_RANK | -1 | must be an integer in 0..7",
        "MESH_LOCAL_RANK | 8 | must be an integer in 0..7",
        "MESH_INCARNATION | -1 | must be an integer >= 0",
        "MESH_INCARNATION | '' | must be an integer >= 0"
      })
  void theErrorNamesAnInvalidVariable(String name, String value, String expected) {
    Map<String, String> variables = new HashMap<>(ENVIRONMENT.variables());
    variables.put(name, value);

    assertThatIllegalArgumentException()
        .isThrownBy(() -> ProcEnvironment.from(variables))
        .withMessage(name + " " + expected + ", was \"" + value + "\"");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"akka://mesh@localhost:1", "akka://my-mesh@[::1]:65535", "akka://m@a.b-c.org:80"})
  void acceptsAkkaAddresses(String address) {
    Map<String, String> variables = new HashMap<>(ENVIRONMENT.variables());
    variables.put(ProcEnvironment.BOOTSTRAP_ADDR, address);
    assertThat(ProcEnvironment.from(variables).host().address()).isEqualTo(address);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "akka://mesh",
        "akka://mesh@localhost",
        "akka://mesh@localhost:0",
        "akka://mesh@localhost:65536",
        "akka://mesh@::1:25520",
        "akka://mesh@localhost:25520/user",
        "http://mesh@localhost:25520"
      })
  void refusesOtherAddresses(String address) {
    Map<String, String> variables = new HashMap<>(ENVIRONMENT.variables());
    variables.put(ProcEnvironment.BOOTSTRAP_ADDR, address);
    assertThatIllegalArgumentException()
        .isThrownBy(() -> ProcEnvironment.from(variables))
        .withMessageStartingWith("MESH_BOOTSTRAP_ADDR must be akka://mesh@127.0.0.1:25520, was ");
  }
}
