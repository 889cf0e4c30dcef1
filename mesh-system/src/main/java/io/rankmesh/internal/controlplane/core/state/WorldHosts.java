package io.rankmesh.internal.controlplane.core.state;

import io.rankmesh.protocol.host.HostNode;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** The hosts of one world by host rank. When a host is lost, another one can take its rank. */
public final class WorldHosts {
  private final SortedMap<Integer, HostNode> byRank = new TreeMap<>();
  private final Map<String, Integer> byNode = new HashMap<>();

  public SortedMap<Integer, HostNode> byRank() {
    return Collections.unmodifiableSortedMap(byRank);
  }

  public Optional<HostNode> at(int hostRank) {
    return Optional.ofNullable(byRank.get(hostRank));
  }

  /** Returns the host rank of the host, if the world uses it. */
  public Optional<Integer> rankOf(HostNode host) {
    return Optional.ofNullable(byNode.get(host.node()));
  }

  void add(int hostRank, HostNode host) {
    if (byRank.putIfAbsent(hostRank, host) != null) {
      throw new IllegalStateException(
          "host rank " + hostRank + " is taken by " + byRank.get(hostRank).node());
    }
    byNode.put(host.node(), hostRank);
  }

  void remove(HostNode host) {
    byRank.remove(byNode.remove(host.node()));
  }
}
