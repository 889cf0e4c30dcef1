package io.rankmesh.internal.store.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.internal.protocol.WorldRecord;
import io.rankmesh.internal.store.Records;
import io.rankmesh.topology.WorldUid;
import java.time.Instant;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

class RestorationTest {
  private static final WorldRecord.Created WORLD = Records.world("train", 2);

  @Test
  @DisplayName("SA-19: a restored world differs only in its uid")
  void continuesWithANewUid() {
    WorldRecord.Created restored = Restoration.continued(WORLD, new WorldUid("new"));

    assertThat(restored.request().uid()).isEqualTo(new WorldUid("new"));
    assertThat(Restoration.continued(restored, WORLD.request().uid())).isEqualTo(WORLD);
  }

  @Test
  @DisplayName(
      "SA-19: a stopping world is left out, and its record keeps the hosts that may still run it")
  void keepsTheHostsOfAWorldThatIsLeftOut() {
    assertThat(Restoration.whyLeftOut(WORLD)).contains("it was stopping");
    assertThat(Restoration.hosts(Restoration.leftOut(WORLD, Instant.EPOCH)))
        .containsExactly(
            WORLD.hosts().get(0).host().clusterNode(), WORLD.hosts().get(1).host().clusterNode());
  }

  @Test
  @DisplayName(
      "SA-19: a world that is left out awaits no stop if it has no hosts, and still fences old procs")
  void leavesOutAWorldWithoutHosts() {
    WorldRecord.Created world = Records.waitingForHosts("train");

    WorldRecord.Ended ended = Restoration.leftOut(world, Instant.EPOCH);

    assertThat(ended.unconfirmedStop()).isEmpty();
    assertThat(Restoration.hosts(ended)).isEmpty();
    assertThat(ended.newestIncarnation()).isEqualTo(world.newestStoppedIncarnation());
  }
}
