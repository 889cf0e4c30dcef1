package io.rankmesh.internal.controlplane.core.service;

import static io.rankmesh.internal.controlplane.core.service.ServiceHosts.VERSION_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.internal.controlplane.core.Scene;
import io.rankmesh.topology.Shape;
import io.rankmesh.topology.WorldId;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** How many ranks of several services switch to a new host at a time. */
class SwitchPaceTest {
  private final Scene scene = new Scene();
  private final ServiceHosts hosts = new ServiceHosts(scene);
  private Map<WorldId, Shape> services = Map.of();

  /** Runs the services on a, and then counts only the starts that follow. */
  private void aRuns(int serviceCount, int ranksEach) {
    services =
        IntStream.range(0, serviceCount)
            .boxed()
            .collect(Collectors.toMap(i -> new WorldId("feed" + i), _ -> Shape.of(ranksEach)));
    hosts.nodesJoin(services, VERSION_1, "a");
    hosts.memberStarts = 0;
  }

  private void bJoins() {
    hosts.nodesJoin(services, VERSION_1, "b");
  }

  private void loadsOnBHang() {
    hosts.isStillLoading = (node, _) -> node.equals("b");
  }

  /** Only the members of one service start on b. The others load for ever. */
  private void onBStartsOnly(String name) {
    hosts.loadsForEver = (node, service) -> node.equals("b") && !service.name().equals(name);
  }

  @Test
  void aHostThatHasStartedNoMemberGetsOneRankOfAllServices() {
    aRuns(/* serviceCount= */ 20, /* ranksEach= */ 2);
    loadsOnBHang();

    bJoins();

    assertThat(hosts.memberStarts).isEqualTo(1);
  }

  @Test
  void theOtherServicesWaitUntilTheFirstMemberOfAHostHasSettled() {
    aRuns(/* serviceCount= */ 20, /* ranksEach= */ 2);
    hosts.haveMembersJustStarted = true;

    bJoins();
    assertThat(hosts.ranksOn("b")).isEqualTo(1);

    hosts.haveMembersJustStarted = false;
    hosts.runUntilIdle();
    assertThat(hosts.ranksOn("b")).isEqualTo(20);
  }

  @Test
  void smallServicesSwitchATenthOfAllRanksAtATimeToAProvenHost() {
    aRuns(/* serviceCount= */ 20, /* ranksEach= */ 2);
    onBStartsOnly("feed0");

    bJoins();

    assertThat(hosts.ranksOn("b")).isEqualTo(1 + 4);
  }

  @Test
  void aProvenHostGetsOneRankOfEachServiceThatHasNotStartedThere() {
    aRuns(/* serviceCount= */ 3, /* ranksEach= */ 40);
    onBStartsOnly("feed0");

    bJoins();

    assertThat(hosts.ranksOn("b")).isEqualTo(20 + 1 + 1);
  }

  @Test
  void aServiceThatIsBrokenOnAProvenHostLosesOneRankAndHoldsUpNoOther() {
    aRuns(/* serviceCount= */ 3, /* ranksEach= */ 20);
    hosts.isBroken = (node, service) -> node.equals("b") && service.name().equals("feed1");

    bJoins();

    assertThat(hosts.ranksOn("b")).isEqualTo(10 + 10);
    assertThat(hosts.memberStarts).as("one rank tries b, and returns").isEqualTo(10 + 10 + 2);
  }
}
