package io.rankmesh.benchmarks;

import io.rankmesh.internal.controlplane.core.state.JoinRequest;
import io.rankmesh.internal.protocol.HostNode;
import io.rankmesh.protocol.host.ClusterNode;
import io.rankmesh.protocol.system.ProcLifecycle;
import io.rankmesh.topology.Incarnation;
import io.rankmesh.topology.Labels;
import io.rankmesh.topology.ProcAddress;
import io.rankmesh.topology.ProcId;
import io.rankmesh.topology.WorldId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.IntStream;

/**
 * The hosts and procs of a world as described by their messages. Names and addresses have a
 * realistic length and are separate objects, as after deserialization.
 */
final class Fleet {
  static final int PROCS_PER_HOST = 8;

  private static final int ZONES = 100;
  private static final String WORLD = "train";
  private static final int HOST_PORT = 25520;
  private static final int FIRST_PROC_PORT = 40000;

  private final Random random;
  private final List<HostNode> hosts;
  private final List<Member> members;
  private final List<Integer> joinOrder;

  /** A JVM proc with its own cluster node. */
  record Member(
      ProcId proc, long nodeUid, String node, long pid, ProcAddress address, Labels labels) {

    ClusterNode clusterNode() {
      return new ClusterNode(node, nodeUid);
    }

    /** Returns the join request of the proc for this incarnation. */
    JoinRequest join(long incarnation) {
      return new JoinRequest(
          proc,
          new Incarnation(incarnation, nodeUid),
          node,
          pid,
          address,
          labels,
          ProcLifecycle.MANAGED_BY_SYSTEM);
    }
  }

  Fleet(int procs) {
    this.random = new Random(procs);
    int hostCount = (procs + PROCS_PER_HOST - 1) / PROCS_PER_HOST;
    this.hosts = IntStream.range(0, hostCount).mapToObj(this::host).toList();
    this.members = IntStream.range(0, procs).mapToObj(this::newMember).toList();
    this.joinOrder = new ArrayList<>(IntStream.range(0, procs).boxed().toList());
    Collections.shuffle(joinOrder, random);
  }

  WorldId world() {
    return new WorldId(WORLD);
  }

  int size() {
    return members.size();
  }

  List<HostNode> hosts() {
    return hosts;
  }

  List<Member> members() {
    return members;
  }

  /** Returns all ranks in the random order in which their procs join. */
  List<Integer> joinOrder() {
    return joinOrder;
  }

  private HostNode host(int index) {
    String node = node(index, HOST_PORT);
    return new HostNode(
        node, new Incarnation(1, random.nextLong()), Optional.empty(), agent(node, "mesh-host"));
  }

  private Member newMember(int rank) {
    String node = node(rank / PROCS_PER_HOST, FIRST_PROC_PORT + rank % PROCS_PER_HOST);
    return new Member(
        ProcId.parse(WORLD + "[" + rank + "]"),
        random.nextLong(),
        node,
        1 + random.nextInt(1 << 22),
        agent(node, "mesh-proc"),
        Labels.of("zone", Integer.toString(rank % ZONES)));
  }

  private ProcAddress agent(String node, String name) {
    return new ProcAddress(
        node + "/system/" + name + "#" + (100_000_000 + random.nextInt(1 << 30)));
  }

  private static String node(int host, int port) {
    return "akka://mesh@10."
        + host / 62_500
        + "."
        + host / 250 % 250
        + "."
        + host % 250
        + ":"
        + port;
  }
}
