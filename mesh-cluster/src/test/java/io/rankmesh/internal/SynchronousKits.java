package io.rankmesh.internal;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.rankmesh.testing.ManualScheduler;
import io.rankmesh.testing.TestKits;

/**
 * Creates test kits with manual time whose actors run on the thread of the test. When {@code tell}
 * or {@code timePasses} returns, all resulting messages are handled and all timers are set. The
 * timeouts of the mesh have their defaults.
 */
public final class SynchronousKits {
  private static final Config CALLING_THREAD =
      ConfigFactory.parseString(
          """
          akka.actor.default-dispatcher.type = akka.testkit.CallingThreadDispatcherConfigurator
          akka.actor.internal-dispatcher.type = akka.testkit.CallingThreadDispatcherConfigurator
          mesh.default-dispatcher.type = akka.testkit.CallingThreadDispatcherConfigurator
          akka.actor.testkit.typed.expect-no-message-default = 0s
          akka.cluster.failure-detector.acceptable-heartbeat-pause = 3s
          """);

  private SynchronousKits() {}

  public static ActorTestKit create(String... settings) {
    return TestKits.create(
        ConfigFactory.parseString(String.join("\n", settings))
            .withFallback(CALLING_THREAD)
            .withFallback(ManualScheduler.config())
            .withFallback(ConfigFactory.defaultReference().withOnlyPath("mesh")));
  }
}
