package io.rankmesh.internal.discovery;

import io.rankmesh.internal.discovery.FounderElection.Step;
import java.util.List;
import java.util.Optional;

/**
 * Why a node is not up yet.
 *
 * @param step what the node does
 * @param listed the control plane nodes that were found
 * @param problem why none could be looked up the last time
 * @param silent the listed nodes that do not answer, without this node
 */
record WaitingReason(
    Step step, List<String> listed, Optional<String> problem, List<String> silent) {
  private static final String RECOVERY =
      "If they are lost for good, see --force-new-cluster in `mesh system --help`";

  /**
   * Returns the reason as text for the user; empty if the user need not know.
   *
   * @param self address of the node that waits
   * @param silence why the silent nodes do not answer, with the remedy
   */
  Optional<String> text(
      String self,
      boolean isControlPlane,
      DiscoverySettings settings,
      FormerCluster former,
      List<String> leaseHolders,
      Optional<String> silence) {
    if (step instanceof Step.WaitForMembers wait) {
      List<String> hosts = wait.silent().stream().filter(leaseHolders::contains).toList();
      if (!hosts.isEmpty()) {
        return Optional.of(
            "waits up to %d s for the unreachable hosts %s, whose ranks may still be running. If they have stopped, restart this node with --force-new-cluster"
                .formatted(settings.grace().toSeconds(), String.join(", ", hosts)));
      }
      return Optional.of(
          "waits for %s, which may still be running; the machine does not answer"
              .formatted(String.join(" and ", wait.silent())));
    }
    if (step instanceof Step.Join join) {
      return Optional.of(
          "waits until the cluster of %s admits it, for which a majority of the control plane nodes must run"
              .formatted(String.join(", ", join.nodes())));
    }
    if (!(step instanceof Step.Wait wait)) {
      return Optional.empty();
    }
    int present = wait.present().size();
    List<String> absent = former.missing(wait.present(), settings.nodes());
    if (!absent.isEmpty()) {
      return Optional.of(
          "waits for a majority of its former control plane nodes; no reply from %s. Start them. %s"
              .formatted(String.join(", ", absent), RECOVERY));
    }
    if (isControlPlane && settings.source().isPresent() && present > settings.nodes()) {
      return Optional.of(
          "creates no cluster, because %d control plane nodes answer instead of %d: %s. Start all of them with --nodes %d"
              .formatted(present, settings.nodes(), String.join(", ", wait.present()), present));
    }
    int missing = FounderElection.majority(settings.nodes()) - present;
    String waits =
        !isControlPlane
            ? "waits for the control plane"
            : missing > 0
                ? "waits for %d more of %d control plane nodes".formatted(missing, settings.nodes())
                : "waits until the control plane nodes have created a cluster";
    String remedy = missing > 0 && !former.members().isEmpty() ? ". " + RECOVERY : "";
    return Optional.of(waits + "; " + why(self, isControlPlane, settings, silence) + remedy);
  }

  private String why(
      String self, boolean isControlPlane, DiscoverySettings settings, Optional<String> silence) {
    if (problem.isPresent()) {
      return problem.get();
    }
    if (settings.source().isEmpty()) {
      return silent.isEmpty()
          ? "start the others with --seed " + self + " and --nodes " + settings.nodes()
          : "no reply from " + silence.orElseGet(() -> String.join(" and ", silent));
    }
    AddressSource source = settings.source().get();
    if (listed.isEmpty()) {
      return source + " is being looked up";
    }
    if (isControlPlane && !listed.contains(self)) {
      return "%s does not list this node, %s, but %s. Correct the list, or --bind and --port"
          .formatted(source, self, String.join(", ", listed));
    }
    if (!silent.isEmpty()) {
      return source
          + " lists "
          + silence.orElseGet(() -> String.join(" and ", silent) + ", which may be starting");
    }
    String all = String.join(", ", listed);
    if (!isControlPlane) {
      return all + " have no cluster yet; a majority of the control plane nodes must run";
    }
    return listed.size() < settings.nodes()
        ? "%s lists only %s. If the mesh has no other control plane nodes, start them with --nodes %d"
            .formatted(source, all, listed.size())
        : all + " answer";
  }
}
