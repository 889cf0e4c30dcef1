package io.rankmesh.internal.membership;

import akka.cluster.ConfigValidation;
import akka.cluster.Invalid;
import akka.cluster.JoinConfigCompatChecker;
import akka.cluster.Valid$;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import java.util.List;
import java.util.stream.Stream;
import org.slf4j.LoggerFactory;
import scala.collection.immutable.Seq;
import scala.jdk.javaapi.CollectionConverters;

/**
 * Keeps a program of the mesh out of an application's cluster if their split brain resolvers could
 * decide differently, in which case both sides of a partition might survive. Akka itself compares
 * only the provider and the strategy.
 *
 * <p>A seed replies with its values of the keys that a joining node has sent, so it does not need
 * this class. Nodes of the application do not send these keys, and are never refused.
 */
public final class ResolverCheck extends JoinConfigCompatChecker {
  private static final List<String> KEYS =
      Stream.of(
              "down-removal-margin",
              "failure-detector.acceptable-heartbeat-pause",
              "split-brain-resolver.stable-after",
              "split-brain-resolver.down-all-when-unstable",
              "split-brain-resolver.keep-majority.role",
              "split-brain-resolver.static-quorum.quorum-size",
              "split-brain-resolver.static-quorum.role",
              "split-brain-resolver.keep-oldest.down-if-alone",
              "split-brain-resolver.keep-oldest.role",
              "split-brain-resolver.lease-majority.lease-implementation",
              "split-brain-resolver.lease-majority.lease-name",
              "split-brain-resolver.lease-majority.role")
          .map(key -> "akka.cluster." + key)
          .toList();

  @Override
  public Seq<String> requiredKeys() {
    return CollectionConverters.asScala(KEYS).toSeq();
  }

  @Override
  public ConfigValidation check(Config other, Config own) {
    List<String> differences =
        KEYS.stream()
            .filter(key -> other.hasPath(key) && !value(other, key).equals(value(own, key)))
            .map(key ->
                "%s is \"%s\" here, but \"%s\" on the other node"
                    .formatted(key, own.getString(key), other.getString(key)))
            .toList();
    if (differences.isEmpty()) {
      return Valid$.MODULE$;
    }
    // Log the differences here. The mesh's programs hide Akka's own report, which advises turning
    // the check off.
    LoggerFactory.getLogger(ResolverCheck.class)
        .warn("join refused: {}", String.join("; ", differences));
    return new Invalid(CollectionConverters.asScala(differences).toSeq());
  }

  /**
   * Returns a setting as a duration if possible, and otherwise as text, so that {@code 20s} equals
   * {@code 20 seconds}.
   */
  private static Object value(Config config, String key) {
    try {
      return config.getDuration(key);
    } catch (ConfigException notADuration) {
      return config.getString(key);
    }
  }
}
