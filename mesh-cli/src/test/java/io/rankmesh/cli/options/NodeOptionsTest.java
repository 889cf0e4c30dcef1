package io.rankmesh.cli.options;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.rankmesh.MeshRoles;
import io.rankmesh.internal.launch.NodeConfig;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

class NodeOptionsTest {
  private static final String HOSTNAME = "akka.remote.artery.canonical.hostname";
  private static final String PORT = "akka.remote.artery.canonical.port";
  private static final String SEEDS = "akka.cluster.seed-nodes";
  private static final int DEFAULT_PORT = 4711;
  private static final String DEFAULT_SEED = "akka://mesh@127.0.0.1:1";

  @TempDir Path directory;

  @Test
  void listensOnTheLoopbackAddressAndJoinsTheDefaultSeedByDefault() {
    Config config = load(Optional.empty());

    assertThat(config.getString(HOSTNAME)).isEqualTo("127.0.0.1");
    assertThat(config.getInt(PORT)).isEqualTo(DEFAULT_PORT);
    assertThat(config.getStringList(SEEDS)).containsExactly(DEFAULT_SEED);
    assertThat(config.getStringList("akka.cluster.roles")).containsExactly(MeshRoles.HOST);
  }

  @Test
  void joinsTheGivenSeedsInsteadOfTheDefault() {
    Config config =
        load(
            Optional.of(0),
            "--bind=10.0.0.1",
            "--seed=akka://mesh@10.0.0.2:2",
            "--seed=akka://mesh@10.0.0.3:3");

    assertThat(config.getString(HOSTNAME)).isEqualTo("10.0.0.1");
    assertThat(config.getInt(PORT)).isZero();
    assertThat(config.getStringList(SEEDS))
        .containsExactly("akka://mesh@10.0.0.2:2", "akka://mesh@10.0.0.3:3");
  }

  @Test
  void overridesDefaultsWithTheFile() throws Exception {
    String file =
        file(
            """
            akka.remote.artery.canonical { hostname = 10.0.0.1, port = 5 }
            akka.cluster.seed-nodes = ["akka://mesh@10.0.0.2:2"]
            mesh.host.proc-start-timeout = 7s
            """);
    Config config = load(Optional.empty(), "--config", file);

    assertThat(config.getString(HOSTNAME)).isEqualTo("10.0.0.1");
    assertThat(config.getInt(PORT)).isEqualTo(5);
    assertThat(config.getStringList(SEEDS)).containsExactly("akka://mesh@10.0.0.2:2");
    assertThat(config.getDuration("mesh.host.proc-start-timeout")).hasSeconds(7);
    assertThat(config.getString("akka.actor.provider")).isEqualTo("cluster");
  }

  @Test
  void letsTheFileAppendToADefault() throws Exception {
    String options = "mesh.host.jvm.options";

    Config config = load(Optional.empty(), "--config", file(options + " += -ea"));

    assertThat(config.getStringList(options))
        .containsAll(load(Optional.empty()).getStringList(options))
        .endsWith("-ea");
  }

  @Test
  void mixesNeitherTheDefaultSeedNorSystemPropertiesIntoTheFile() throws Exception {
    String file = file("path = \"10.0.0.2\"\n" + SEEDS + " += ${path}\":2\"");

    assertThat(load(Optional.empty(), "--config", file).getStringList(SEEDS))
        .containsExactly("akka://mesh@10.0.0.2:2");
  }

  @Test
  void overridesTheFileWithOptions() throws Exception {
    String file =
        file(
            """
            akka.remote.artery.canonical { hostname = 10.0.0.1, port = 5 }
            akka.cluster.seed-nodes = ["akka://mesh@10.0.0.2:2"]
            """);
    Config config =
        load(
            Optional.of(6), "--config=" + file, "--bind=10.0.0.9", "--seed=akka://mesh@10.0.0.3:3");

    assertThat(config.getString(HOSTNAME)).isEqualTo("10.0.0.9");
    assertThat(config.getInt(PORT)).isEqualTo(6);
    assertThat(config.getStringList(SEEDS)).containsExactly("akka://mesh@10.0.0.3:3");
  }

  @Test
  void findsTheMeshInsteadOfJoiningTheDefaultSeed() throws Exception {
    String file = file("mesh.discovery.source = \"dns:mesh\"");
    for (String option : new String[] {"--discover=dns:mesh", "--config=" + file}) {
      Config config = load(Optional.empty(), option);
      assertThat(config.getString("mesh.discovery.source")).isEqualTo("dns:mesh");
      assertThat(config.getStringList(SEEDS)).isEmpty();
    }

    Config seeds = load(Optional.empty(), "--config=" + file, "--seed=10.0.0.1:2");
    assertThat(seeds.getString("mesh.discovery.source")).isEqualTo("off");
    assertThat(seeds.getStringList(SEEDS)).containsExactly("akka://mesh@10.0.0.1:2");
  }

  @Test
  void createsAClusterIfTheFileHasAnEmptyListOfSeeds() throws Exception {
    String file = file("akka.cluster.seed-nodes = []");

    assertThat(load(Optional.empty(), "--config", file).getStringList(SEEDS)).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "'akka { ',                           node.conf",
    "'mesh.x = ${nowhere}',               nowhere",
    "'akka.cluster.seed-nodes = [25520]', 'akka.cluster.seed-nodes: must look like 127.0.0.1:25520'"
  })
  void namesTheErrorInAFile(String content, String reason) throws Exception {
    String file = file(content);

    assertThatThrownBy(() -> load(Optional.empty(), "--config", file))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining(reason);
  }

  @Test
  void refusesAHostNameThatAkkaCanNotUse() {
    assertThatThrownBy(() -> load(Optional.empty(), "--bind=mesh_worker"))
        .hasMessageStartingWith("host name mesh_worker: other nodes can't use it");
    for (String valid : new String[] {"worker-1.example.org", "localhost", "10.0.0.1", "[::1]"}) {
      assertThat(load(Optional.empty(), "--bind=" + valid).getString(HOSTNAME)).isEqualTo(valid);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"0.0.0.0", "::", "[::]", "0:0:0:0:0:0:0:0"})
  void refusesAnAddressThatOtherNodesCanNotReach(String any) {
    assertThatThrownBy(() -> load(Optional.empty(), "--bind=" + any))
        .hasMessageStartingWith("host name " + any + ": other nodes can't use it");
  }

  @Test
  void seedsMayBeAListWithoutPortsInTheOptionAndInTheFile() throws IOException {
    String seeds = "10.0.0.1, 10.0.0.2:2,::1";
    String file = file(SEEDS + " = \"" + seeds + "\"");

    for (String option : new String[] {"--seed=" + seeds, "--config=" + file}) {
      assertThat(load(Optional.empty(), option).getStringList(SEEDS))
          .containsExactly(
              "akka://mesh@10.0.0.1:25520", "akka://mesh@10.0.0.2:2", "akka://mesh@[::1]:25520");
    }
  }

  @Test
  void readsAFileAsNotepadSavesIt() throws IOException {
    String file = file("\uFEFFcity = Zürich \r\nzone = a\t");

    Config config = load(Optional.empty(), "--config", file);

    assertThat(config.getString("city") + "/" + config.getString("zone")).isEqualTo("Zürich/a");
  }

  @ParameterizedTest
  @ValueSource(strings = {"windows-1252", "UTF-16", "x-UTF-16LE-BOM", "UTF-16LE"})
  void refusesAFileOrItsIncludeInAnotherEncoding(Charset encoding) throws IOException {
    Path site = directory.resolve("site.conf");
    Files.writeString(site, "place {\r\n  city = \"Zürich\"\r\n}\r\n", encoding);

    for (String file : new String[] {site.toString(), file("include \"site.conf\"")}) {
      assertThatThrownBy(() -> load(Optional.empty(), "--config", file))
          .hasMessageStartingWith(site + ": the file's encoding is not UTF-8");
    }
  }

  @Test
  void refusesADirectoryAsTheFile() {
    assertThatThrownBy(() -> load(Optional.empty(), "--config", directory.toString()))
        .hasMessageStartingWith(directory + ": ");
  }

  @Test
  void namesAMissingFile() {
    String missing = directory.resolve("missing").toString();

    assertThatThrownBy(() -> load(Optional.empty(), "--config", missing))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageStartingWith(missing + ": the file does not exist");
  }

  private String file(String content) throws IOException {
    return Files.writeString(directory.resolve("node.conf"), content).toString();
  }

  private static Config load(Optional<Integer> port, String... arguments) {
    NodeOptions options = CommandLine.populateCommand(new NodeOptions(), arguments);
    return options.load(
        NodeConfig.withRoles(MeshRoles.HOST),
        port.map(own -> ConfigFactory.parseMap(Map.of(PORT, own))).orElse(ConfigFactory.empty()),
        NodeOptions.defaults(DEFAULT_PORT, DEFAULT_SEED));
  }
}
