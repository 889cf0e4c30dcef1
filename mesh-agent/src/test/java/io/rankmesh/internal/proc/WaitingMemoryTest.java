package io.rankmesh.internal.proc;

import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.actor.FailureCause;
import io.rankmesh.actor.Undeliverable;
import io.rankmesh.internal.messaging.Directory.Location;
import io.rankmesh.internal.messaging.Receivers;
import io.rankmesh.topology.WorldId;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** What the tiny messages to a stuck member of a service count towards the node's limit. */
class WaitingMemoryTest {
  private static final int LIMIT = 1 << 20;

  /** The heap that each has been measured to take, rounded down. */
  private static final int BYTES_OF_A_DELIVERY = 1100;

  @AutoClose
  private final TestNode node =
      new TestNode("mesh.link.advanced.queue-bytes = %sB".formatted(LIMIT));

  @Test
  void theyOverflowBeforeTheirBookkeepingExceedsTheLimit() {
    Location missing = new Location.ComingBack(/* hasHost= */ true);
    Receivers member = Receivers.of(_ -> missing, new WorldId("stuck"), "member", IntStream.of(0));
    List<Undeliverable> returned = new CopyOnWriteArrayList<>();
    TestCaster caster = new TestCaster(node, returned::add);

    for (int sent = 0; sent < LIMIT / BYTES_OF_A_DELIVERY; sent++) {
      var _ = caster.deliver(member, sent);
    }

    assertThat(returned)
        .hasSizeBetween(1, LIMIT / BYTES_OF_A_DELIVERY / 2)
        .allMatch(message -> message.cause() instanceof FailureCause.Overflow);
  }
}
