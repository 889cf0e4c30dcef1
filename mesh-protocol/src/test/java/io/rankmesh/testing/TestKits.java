package io.rankmesh.testing;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;

/** Creates Akka test kits that wait as long as {@link Waiting} does. */
public final class TestKits {
  private static final Config PATIENT =
      ConfigFactory.parseString(
          """
          akka.stdout-loglevel = off
          akka.actor.creation-timeout = %1$d ms
          akka.actor.testkit.typed {
            single-expect-default = %1$d ms
            default-timeout = %1$d ms
            system-shutdown-default = %1$d ms
            filter-leeway = %1$d ms
          }
          """
              .formatted(Waiting.LIMIT.toMillis()));

  private TestKits() {}

  public static ActorTestKit create() {
    return create(ConfigFactory.empty());
  }

  /**
   * A test kit named after the test class.
   *
   * @param settings take precedence over reference.conf
   */
  public static ActorTestKit create(Config settings) {
    return ActorTestKit.create(patient(settings));
  }

  /** Returns the settings with longer timeouts for tests as a fallback. */
  public static Config patient(Config settings) {
    return settings.withFallback(PATIENT).withFallback(ConfigFactory.load());
  }
}
