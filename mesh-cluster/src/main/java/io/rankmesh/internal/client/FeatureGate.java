package io.rankmesh.internal.client;

import io.rankmesh.MeshException;
import io.rankmesh.internal.membership.NodeRevisions;
import io.rankmesh.internal.settings.Addresses;
import io.rankmesh.internal.time.AwakeClock;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Holds back the use of a feature that older nodes would misread, until a rolling update has
 * replaced them.
 *
 * @param feature the subject of a sentence for the user, such as {@code pinning world train to
 *     GPUs}
 * @param revision the revision of the protocol that has introduced the feature
 */
public record FeatureGate(ControlPlaneClient client, String feature, int revision) {
  private static final Logger LOG = LoggerFactory.getLogger(FeatureGate.class);

  /** How long one check waits for the replies of the nodes. */
  private static final Duration CHECK_TIMEOUT = Duration.ofSeconds(10);

  /**
   * Completes when all nodes of the cluster have the revision, and logs for which ones it waits
   * meanwhile. Fails with {@link MeshException} if some still lack it after the timeout.
   */
  public CompletableFuture<Void> await(Duration timeout) {
    return client.lifetime().run(() -> check(AwakeClock.nanos(), timeout, List.of()));
  }

  private CompletableFuture<Void> check(
      long startNanos, Duration timeout, List<NodeRevisions.Node> logged) {
    return NodeRevisions.behind(client.system(), client.contact(), revision, CHECK_TIMEOUT)
        .thenCompose(nodes -> {
          if (nodes.isEmpty()) {
            return CompletableFuture.completedFuture(null);
          }
          if (client.lifetime().isEnding()) {
            throw client.lifetime().failure();
          }
          if (AwakeClock.since(startNanos).compareTo(timeout) >= 0) {
            throw new MeshException(
                "%s needs a newer Rankmesh on %s; finish the update of all nodes, and try again"
                    .formatted(feature, describe(nodes)));
          }
          if (!nodes.equals(logged)) {
            LOG.warn("{} waits for a newer Rankmesh on {}", feature, describe(nodes));
          }
          return AwakeClock.after(client.settings().retryInterval())
              .thenCompose(due -> check(startNanos, timeout, nodes));
        });
  }

  private static String describe(List<NodeRevisions.Node> nodes) {
    return nodes.stream()
        .map(node ->
            "node %s, which %s"
                .formatted(
                    Addresses.hostAndPort(node.address()),
                    node.version().map("has "::concat).orElse("does not respond")))
        .collect(Collectors.joining(", and on "));
  }
}
