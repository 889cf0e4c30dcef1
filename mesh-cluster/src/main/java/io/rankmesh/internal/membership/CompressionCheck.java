package io.rankmesh.internal.membership;

import akka.actor.typed.ActorSystem;
import com.typesafe.config.Config;
import java.util.Optional;
import java.util.Set;
import org.slf4j.LoggerFactory;

/**
 * Warns if Artery compresses actor references. Nodes address some of each other's actors by path.
 * If a message arrives before such an actor has started, Artery enters the path into its
 * compression table as a missing actor, and from then on turns that sender's messages to it into
 * dead letters.
 */
public final class CompressionCheck {
  private static final String SETTING = "akka.remote.artery.advanced.compression.actor-refs.max";

  private CompressionCheck() {}

  public static void warn(ActorSystem<?> system) {
    complaint(system.settings().config())
        .ifPresent(LoggerFactory.getLogger(CompressionCheck.class)::warn);
  }

  /** Returns the text of the warning; empty if compression is off. */
  public static Optional<String> complaint(Config config) {
    return Set.of("off", "0").contains(config.getString(SETTING))
        ? Optional.empty()
        : Optional.of(
            "Artery compresses actor references: if another node contacts this one while it starts, this node may stop receiving its mesh messages a minute later. Set "
                + SETTING
                + " = off");
  }
}
