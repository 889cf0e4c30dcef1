package io.rankmesh.internal.discovery;

import akka.actor.Address;
import akka.actor.AddressFromURIString;
import akka.actor.typed.ActorSystem;
import akka.cluster.MemberStatus;
import akka.cluster.typed.Cluster;
import akka.cluster.typed.JoinSeedNodes;
import io.rankmesh.internal.settings.Addresses;
import java.time.Duration;
import java.util.List;

/**
 * Lets a node join a seed that it calls {@code localhost}, but that listens as {@code 127.0.0.1}.
 * Akka would only try the name, and the seed would drop those messages.
 */
public final class LocalhostSeeds {
  private static final String DAEMON = "/system/cluster/core/daemon";
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  private LocalhostSeeds() {}

  /** If a seed is named {@code localhost}, joins through both that name and {@code 127.0.0.1}. */
  public static void join(ActorSystem<?> system) {
    List<Address> configured =
        system.settings().config().getStringList(DiscoverySettings.SEEDS).stream()
            .map(AddressFromURIString::parse)
            .distinct()
            .toList();
    List<Address> all = addresses(system, SeedGuard.seeds(system));
    if (!all.equals(configured)) {
      Cluster cluster = Cluster.get(system);
      // Wait until the daemon has started, or its own attempt could replace this one.
      var _ =
          SeedDiagnosis.firstToRespond(system, List.of(DAEMON), TIMEOUT)
              .thenRun(() -> {
                if (cluster.selfMember().status().equals(MemberStatus.removed())) {
                  cluster.manager().tell(new JoinSeedNodes(all));
                }
              });
    }
  }

  /**
   * Returns the addresses to try for these seeds. A node that listens as {@code localhost} itself
   * takes its seeds as they are, since Akka's first seed waits for each address that stays silent.
   */
  static List<Address> addresses(ActorSystem<?> system, List<String> seeds) {
    boolean isLocalhost = system.address().getHost().filter(Addresses::isLocalhost).isPresent();
    return (isLocalhost ? seeds : Addresses.spellings(seeds))
        .stream().map(AddressFromURIString::parse).toList();
  }
}
