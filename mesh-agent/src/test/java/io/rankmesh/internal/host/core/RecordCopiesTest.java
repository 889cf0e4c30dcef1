package io.rankmesh.internal.host.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.protocol.Epoch;
import io.rankmesh.protocol.Epoch.RecordVersion;
import io.rankmesh.protocol.host.HostMessage.RecordCopy;
import io.rankmesh.protocol.routing.Payload;
import io.rankmesh.topology.WorldId;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

class RecordCopiesTest {
  private static final Duration HOUR = Duration.ofHours(1);
  private static final Instant NOW = Instant.parse("2026-11-21T12:00:00Z");

  private final RecordCopies copies = new RecordCopies();

  @Test
  @DisplayName("SA-19: a host keeps the newest copy of each world, in whatever order they arrive")
  void theNewestCopyIsKept() {
    copies.keep(copy("b", 5, 2), HOUR, NOW);
    copies.keep(copy("a", 5, 2), HOUR, NOW);
    copies.keep(copy("a", 6, 1), HOUR, NOW);
    copies.keep(copy("a", 5, 3), HOUR, NOW);

    assertThat(copies.all(NOW)).containsExactly(copy("a", 6, 1), copy("b", 5, 2));
  }

  @Test
  @DisplayName("SA-19: the versions of different meshes are not compared")
  void aCopyOfAnotherMeshIsReplaced() {
    RecordCopy old = copy("a", 5, 1);
    RecordCopy other = new RecordCopy("other", old.world(), old.version(), old.content());

    copies.keep(copy("a", 6, 1), HOUR, NOW);
    copies.keep(other, HOUR, NOW);

    assertThat(copies.all(NOW)).containsExactly(other);
  }

  @Test
  @DisplayName("SA-19: a copy that is not renewed expires")
  void onlyRenewedCopiesStay() {
    copies.keep(copy("a", 5, 1), HOUR, NOW);
    copies.keep(copy("b", 5, 1), HOUR, NOW);
    copies.keep(copy("a", 5, 1), HOUR, NOW.plus(HOUR.dividedBy(2)));

    assertThat(copies.all(NOW.plus(HOUR).minusMillis(1))).hasSize(2);
    assertThat(copies.all(NOW.plus(HOUR))).containsExactly(copy("a", 5, 1));
    assertThat(copies.all(NOW.plus(HOUR.multipliedBy(2)))).isEmpty();
  }

  private static RecordCopy copy(String world, long epoch, long revision) {
    RecordVersion version = new RecordVersion(new Epoch(epoch), revision);
    return new RecordCopy(
        "mesh", new WorldId(world), version, new Payload(1, "record", new byte[0]));
  }
}
