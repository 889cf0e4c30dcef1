package io.rankmesh.internal.client;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.testkit.typed.javadsl.LoggingTestKit;
import io.rankmesh.admin.WorldCause.SilentHosts;
import io.rankmesh.admin.WorldEvent;
import io.rankmesh.admin.WorldProblems;
import io.rankmesh.internal.SynchronousKits;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** What a client logs while its world waits for a host. */
class SilentHostsTest {
  private static final WorldEvent.Change SILENT =
      new WorldEvent.Unhealthy(
          Events.TRAIN,
          WorldProblems.of(
              new SilentHosts(
                  List.of("akka://mesh@10.0.0.2:25521"),
                  1,
                  Duration.ofSeconds(157),
                  Duration.ofMinutes(13))));

  @AutoClose("shutdownTestKit")
  private final ActorTestKit kit = SynchronousKits.create();

  private final ScriptedControlPlane controlPlane = new ScriptedControlPlane(kit, Events.world());

  @Test
  @DisplayName("SA-12: a client logs the wait for a host when it begins and when it ends")
  void theWaitIsLoggedOnce() {
    controlPlane.world();

    expectOnce("`mesh down 10.0.0.2:25521", SILENT, SILENT);
    expectOnce(
        "silent hosts, and is LIVE",
        new WorldEvent.Live(Events.TRAIN),
        new WorldEvent.Live(Events.TRAIN));
  }

  private void expectOnce(String warning, WorldEvent.Change... events) {
    LoggingTestKit.warn(warning)
        .expect(
            kit.system(),
            () -> {
              controlPlane.publish(events);
              return null;
            });
  }
}
