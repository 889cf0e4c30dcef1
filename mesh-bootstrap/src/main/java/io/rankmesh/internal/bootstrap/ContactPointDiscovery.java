package io.rankmesh.internal.bootstrap;

import akka.actor.Address;
import akka.actor.AddressFromURIString;
import akka.actor.ExtendedActorSystem;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Adapter;
import akka.discovery.Lookup;
import akka.discovery.ServiceDiscovery;
import io.rankmesh.internal.discovery.DiscoverySettings;
import java.util.List;
import java.util.Locale;
import scala.Option;
import scala.concurrent.Future;
import scala.concurrent.duration.FiniteDuration;
import scala.jdk.javaapi.CollectionConverters;
import scala.jdk.javaapi.FutureConverters;

/**
 * Lists the management ports of the control plane nodes. {@code mesh.discovery.source} lists their
 * Artery ports, because clients attach to those.
 */
public final class ContactPointDiscovery extends ServiceDiscovery {
  private final ActorSystem<?> system;
  private final DiscoverySettings settings;

  /** Creates this discovery method. Akka Discovery calls this constructor. */
  public ContactPointDiscovery(ExtendedActorSystem system) {
    this.system = Adapter.toTyped(system);
    this.settings = DiscoverySettings.from(system.settings().config());
  }

  @Override
  public Future<Resolved> lookup(Lookup lookup, FiniteDuration timeout) {
    return FutureConverters.asScala(
        settings
            .source()
            .orElseThrow()
            .addresses(system)
            .thenApply(nodes -> resolved(lookup, nodes)));
  }

  private Resolved resolved(Lookup lookup, List<String> nodes) {
    List<ResolvedTarget> targets =
        nodes.stream().map(AddressFromURIString::parse).map(this::contactPoint).toList();
    return new Resolved(lookup.serviceName(), CollectionConverters.asScala(targets).toList());
  }

  /**
   * Returns the management address of a node. The host is in lower case, or Cluster Bootstrap would
   * not recognize itself.
   */
  private ResolvedTarget contactPoint(Address node) {
    String host = node.getHost().orElseThrow().toLowerCase(Locale.ROOT);
    int port = settings.managementPort(node.getPort().orElseThrow());
    return new ResolvedTarget(host, Option.apply(port), Option.empty());
  }
}
