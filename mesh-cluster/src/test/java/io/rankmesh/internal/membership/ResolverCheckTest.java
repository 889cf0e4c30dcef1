package io.rankmesh.internal.membership;

import static org.assertj.core.api.Assertions.assertThat;

import akka.cluster.sbr.SplitBrainResolverProvider;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.rankmesh.MeshRoles;
import io.rankmesh.internal.launch.NodeConfig;
import java.util.List;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The settings of a host that joins the cluster of an application. */
class ResolverCheckTest {
  private static final Config AKKA = ConfigFactory.defaultReference();

  @ParameterizedTest
  @CsvSource({
    "shop, ''",
    "mesh, downing-provider-class = akka.cluster.sbr.SplitBrainResolverProvider"
  })
  @DisplayName("another system name or provider selects Akka's resolver and its defaults")
  void usesAkkasDefaults(String name, String setting) {
    Config host = host(name, setting);

    assertThat(host.getString("akka.cluster.downing-provider-class"))
        .isEqualTo(SplitBrainResolverProvider.class.getName());
    assertThat(
            List.of(
                "akka.cluster.split-brain-resolver",
                "akka.cluster.down-removal-margin",
                "akka.cluster.failure-detector",
                "akka.cluster.singleton",
                "akka.remote.watch-failure-detector.implementation-class"))
        .allSatisfy(key -> assertThat(host.getValue(key)).isEqualTo(AKKA.getValue(key)));
  }

  @ParameterizedTest
  @CsvSource({
    "split-brain-resolver.keep-majority.role, shop",
    "split-brain-resolver.static-quorum.quorum-size, 3",
    "split-brain-resolver.stable-after, 7s",
    "split-brain-resolver.down-all-when-unstable, off",
    "failure-detector.acceptable-heartbeat-pause, 1s",
    "down-removal-margin, 10ms"
  })
  @DisplayName("a different resolver setting is refused, with both values")
  void refusesDifferences(String key, String value) {
    String theirs = AKKA.getString("akka.cluster." + key);

    assertThat(check(AKKA, key + " = " + value))
        .contains("%s is \"%s\" here, but \"%s\"".formatted(key, value, theirs));
  }

  @Test
  void acceptsTheSameDurationInAnotherUnit() {
    assertThat(check(AKKA, "split-brain-resolver.stable-after = 20000 ms")).isEqualTo("Valid");
  }

  @Test
  void acceptsApplicationNodesWhichSendNoResolverSettings() {
    assertThat(check(ConfigFactory.empty(), "down-removal-margin = 1s")).isEqualTo("Valid");
  }

  @Test
  void runsWhenAHostJoinsAnApplication() {
    String checkers = "akka.cluster.configuration-compatibility-check.checkers";

    assertThat(host("shop", "").getObject(checkers).unwrapped())
        .containsValue(ResolverCheck.class.getName());
  }

  private static String check(Config other, String setting) {
    return new ResolverCheck().check(other, host("shop", setting)).toString();
  }

  private static Config host(String name, String setting) {
    return NodeConfig.withRoles(MeshRoles.HOST)
        .withSeeds(List.of("akka://" + name + "@10.0.0.1:25520"))
        .over(ConfigFactory.parseString("mesh.tls = off, akka.cluster { " + setting + " }"));
  }
}
