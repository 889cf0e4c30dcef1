package io.rankmesh.protocol;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.rankmesh.internal.protocol.Timeouts;
import io.rankmesh.protocol.host.HostMessage;
import io.rankmesh.protocol.proc.MeshAgentMessage;
import io.rankmesh.protocol.proc.ProcMessage;
import io.rankmesh.protocol.system.StopScope;
import io.rankmesh.protocol.system.SystemMessage;
import io.rankmesh.topology.ActorId;
import io.rankmesh.topology.Incarnation;
import io.rankmesh.topology.WorldId;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

class TimeoutsTest {
  private static final Epoch EPOCH = new Epoch(1);

  /** Messages whose receiver starts a timer. */
  private static final List<Function<Duration, Object>> MESSAGES =
      List.of(
          time -> new SystemMessage.Stop(new StopScope.Everything(), Optional.of(time), true, null),
          time -> new HostMessage.Stop(EPOCH, HostMessage.Extent.HOST, Optional.of(time), "", null),
          time -> new HostMessage.StopWorld(EPOCH, new WorldId("train"), 1, time, "", null),
          time -> new HostMessage.StopProcs(EPOCH, null, time, ""),
          time -> new ProcMessage.Stop(EPOCH, new Incarnation(1, 1), time, "", null),
          time ->
              new MeshAgentMessage.StopActor(
                  ActorId.parse("train[0].a[0]"), Optional.empty(), time, "", null));

  @Test
  @DisplayName("SA-20: a message whose timeout is too long for a timer can't reach an actor")
  void messagesRefuseTimeoutsThatNoTimerSupports() {
    for (Function<Duration, Object> message : MESSAGES) {
      assertThat(message.apply(Timeouts.LONGEST)).isNotNull();
      for (Duration refused : List.of(Timeouts.LONGEST.plusNanos(1), Duration.ofNanos(-1))) {
        assertThatIllegalArgumentException()
            .isThrownBy(() -> message.apply(refused))
            .withMessage("a timeout must be between 0 s and 10 days, was " + refused);
      }
    }
  }
}
