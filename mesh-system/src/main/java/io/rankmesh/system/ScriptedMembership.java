package io.rankmesh.system;

import akka.actor.typed.ActorRef;
import io.rankmesh.internal.controlplane.Membership;
import io.rankmesh.internal.controlplane.MembershipEvent;
import io.rankmesh.protocol.host.ClusterNode;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;

/** A cluster whose membership changes only when the test publishes an event. */
class ScriptedMembership implements Membership {
  private final CompletableFuture<ActorRef<MembershipEvent>> subscriber = new CompletableFuture<>();
  private final Map<String, MembershipEvent.HostUp> hosts = new TreeMap<>();
  private volatile Presence creators = Presence.GONE;

  @Override
  public void subscribe(ActorRef<MembershipEvent> actor, Set<ClusterNode> storedHosts) {
    subscriber.complete(actor);
  }

  @Override
  public synchronized List<String> nodes() {
    return hosts.values().stream().map(host -> host.node().address()).toList();
  }

  @Override
  public boolean isMember(ClusterNode node) {
    return true; // the test provides the agents of all hosts
  }

  @Override
  public Probe probe(ActorRef<?> creator) {
    return () -> CompletableFuture.completedFuture(creators);
  }

  /** Sets the presence that {@link #probe} reports for the node of any world's creator. */
  void creatorsAre(Presence presence) {
    creators = presence;
  }

  @Override
  public void down(ClusterNode node) {}

  Future<?> whenSubscribed() {
    return subscriber;
  }

  /** Returns the node of a host that is up and has not been removed. */
  synchronized Optional<ClusterNode> host(String address) {
    return Optional.ofNullable(hosts.get(address)).map(MembershipEvent.HostUp::node);
  }

  void publish(MembershipEvent event) {
    record(event);
    subscriber.join().tell(event); // may wait for the actor, which needs the lock
  }

  private synchronized void record(MembershipEvent event) {
    if (event instanceof MembershipEvent.HostUp up) {
      hosts.put(up.node().address(), up);
    } else if (event instanceof MembershipEvent.NodeRemoved removed) {
      hosts.remove(removed.node().address());
    }
  }
}
