package io.rankmesh.internal.simulation;

import io.rankmesh.internal.discovery.FormationAdapter;
import io.rankmesh.internal.discovery.FormerCluster;
import io.rankmesh.internal.downing.DowningAdapter;
import io.rankmesh.internal.downing.LeaseSettings;
import io.rankmesh.internal.downing.ProcessProbe;
import io.rankmesh.internal.protocol.ReplicaMessage;
import io.rankmesh.internal.protocol.StoredData;
import io.rankmesh.internal.store.core.Replica;
import io.rankmesh.protocol.Epoch;
import io.rankmesh.protocol.host.HostNode.ClusterNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/** One process. Each step stands for the actor that it names, and asks the real decision. */
final class Node extends Member implements Replica.Context {
  static final Duration LEASE = Duration.ofSeconds(10);
  static final Duration GRACE = Duration.ofSeconds(40);
  private static final Duration STABLE_AFTER = Duration.ofSeconds(7);

  /** The interval of the seed node process, and of the calls of a waiting node. */
  private static final int ROUND_SECONDS = 5;

  final LeaseSettings leases = new LeaseSettings(LEASE, GRACE, majority);
  final DowningAdapter downing;
  final Optional<Replica> replica;
  final Set<ClusterNode> exited = new HashSet<>();
  final Set<String> ranks = new TreeSet<>();
  Optional<ControlPlane> controlPlane = Optional.empty();

  /** The newest control plane that this host has heard of. */
  Optional<String> servedMesh = Optional.empty();

  Epoch servedEpoch = new Epoch(0);

  private final FormerCluster former = machine.disk.former;
  private final boolean isNew = machine.disk.buckets().isEmpty();
  private final Set<String> contacts = new TreeSet<>();
  private final Set<String> inNoCluster = new HashSet<>();
  private final FormationAdapter formation;
  private List<ClusterNode> admitted = List.of();
  private boolean isCreator;
  private boolean isCaughtUp;
  private int secondsUnformed;
  private int secondsWaiting;

  Node(SimulatedMesh mesh, Machine machine) {
    super(mesh, machine);
    downing = new DowningAdapter(name, STABLE_AFTER, leases, mesh.nowNs());
    formation = new FormationAdapter(id.address(), !isNew, former, machine.size, LEASE);
    contacts.addAll(formerContacts());
    List<StoredData> files = List.copyOf(machine.disk.files.values());
    var settings = new Replica.Settings(machine.size, true, false);
    replica = isVoter ? Optional.of(new Replica(id, files, settings, this)) : Optional.empty();
  }

  void tick() {
    if (isVoter) {
      recordMembers();
    }
    if (view.isEmpty()) {
      findCluster();
      return;
    }
    List<Runnable> steps =
        List.of(this::gossip, this::watchNewCluster, this::renewLease, this::down, this::serve);
    for (Runnable step : steps) {
      if (isRunning) {
        step.run();
      }
    }
  }

  /** {@code SeedJoiner}, and Akka's seed node process, which asks each node once in a round. */
  private void findCluster() {
    List<String> seeds = machine.seeds.stream().map(seed -> seed.address).toList();
    contacts.addAll(seeds);
    Map<String, ProcessProbe.Result> ports = new HashMap<>();
    contacts.forEach(address -> ports.put(address, mesh.probe(this, address)));
    FormationAdapter.Plan plan =
        isVoter
            ? formation.at(seeds, ports, mesh.nowNs())
            : new FormationAdapter.Plan(seeds, false);
    if ((mesh.second + id.uid()) % ROUND_SECONDS == 0) {
      inNoCluster.clear();
    }
    for (String address : mesh.shuffled(plan.nodes())) {
      Optional<Node> asked = mesh.reached(this, address).filter(it -> !mesh.oneIn(4));
      if (asked.isPresent() && !asked.get().has(asked.get())) {
        inNoCluster.add(address);
      } else if (asked.isPresent() && !inNoCluster.contains(address)) {
        join(asked.get());
        return;
      }
    }
    if (plan.mayCreate() && inNoCluster.containsAll(plan.nodes())) {
      isCreator = true;
      join(this);
    }
  }

  /** {@code NewClusterWatch}. */
  private void watchNewCluster() {
    List<Member> voters = members(it -> it.isVoter);
    isCreator &= voters.size() < majority;
    boolean isOrphan =
        !isVoter
            && upNumber == 0
            && voters.stream().allMatch(it -> it.upNumber == 0 && (!has(it) || isUnreachable(it)));
    secondsUnformed = isCreator || isOrphan ? secondsUnformed + 1 : 0;
    if (secondsUnformed > LEASE.toSeconds()) {
      members(it -> isCreator).forEach(it -> advance(it, Status.DOWN));
      leave("abandoned");
    }
  }

  /** {@code MemberRecorder}. */
  private void recordMembers() {
    if (isCaughtUp) {
      List<String> others = members(it -> it != this).stream().map(it -> it.id.address()).toList();
      machine.disk.former = new FormerCluster(others, List.of(id));
    } else if (!former.predecessors().isEmpty()) {
      machine.disk.former = former.after(id);
      former.predecessors().forEach(node -> reportExit(node, formerContacts()));
    }
  }

  private List<String> formerContacts() {
    return former.contacts(id.address().substring(id.address().indexOf('@') + 1));
  }

  private void reportExit(ClusterNode node, List<String> others) {
    Stream.concat(members(this::has).stream().map(it -> it.id.address()), others.stream())
        .flatMap(address -> mesh.reached(this, address).stream())
        .forEach(recipient -> recipient.onExited(node));
  }

  private void onExited(ClusterNode node) {
    if (members(it -> it.id.equals(node) && has(it) && !isUnreachable(it)).isEmpty()) {
      exited.add(node);
    }
  }

  /** {@code LeaseAgent}. A later process at the address of a member reports that member's exit. */
  private void renewLease() {
    members(it -> isUnreachable(it) && !it.isRunning).stream()
        .filter(it -> mesh.reached(this, it.id.address()).isPresent())
        .forEach(it -> onExited(it.id));
    if (!isVoter) {
      boolean needsHosts = downing.needsHosts(mesh.nowNs());
      for (Member member : members(it -> has(it) && reaches(it) && it.has(this) && it.has(it))) {
        Node other = (Node) member;
        if (other.isVoter ? other.isCaughtUp : other == this || needsHosts) {
          downing.confirmed(other.name, other.leases, mesh.nowNs());
        }
      }
    }
  }

  /** {@code DowningActor}. */
  private void down() {
    Map<String, Set<String>> lost = new HashMap<>();
    Set<String> gone = new HashSet<>();
    int least = Integer.MAX_VALUE;
    for (Member member : members) {
      for (Member subject :
          hears(member) ? member.members(member::isUnreachable) : List.<Member>of()) {
        lost.computeIfAbsent(member.name, first -> new TreeSet<>()).add(subject.name);
      }
      if (exited.contains(member.id)) {
        gone.add(member.name);
      }
      least = member.isVoter && member.upNumber > 0 ? Math.min(least, member.majority) : least;
    }
    DowningAdapter.Verdict verdict =
        downing.decide(lost, gone, least == Integer.MAX_VALUE ? majority : least, mesh.nowNs());
    for (Member member : members(it -> verdict.down().contains(it.name))) {
      mesh.log("down", member + " by " + this);
      advance(member, Status.DOWN);
    }
    secondsWaiting = verdict.called().isEmpty() ? 0 : secondsWaiting + 1;
    if (verdict.mustExit()) {
      leave("gave up");
    } else if (secondsWaiting % ROUND_SECONDS == 0
        && verdict.called().stream()
            .flatMap(voter -> mesh.reached(this, voter.substring(0, voter.indexOf('#'))).stream())
            .anyMatch(callee -> callee.dismisses(this, verdict.hadSole()))) {
      leave("dismissed");
    }
  }

  /** How {@code DowningActor}, {@code SeedJoiner} and {@code MemberRecorder} answer a call. */
  private boolean dismisses(Node caller, boolean hadSoleNode) {
    String address = caller.id.address();
    if (!members(it -> has(it) && it.id.address().equals(address)).isEmpty()) {
      return false;
    } else if (!members(it -> has(it) && !it.isVoter).isEmpty()
        || status(caller) == Status.REMOVED) {
      return isCaughtUp;
    } else if (former.members().contains(address)) {
      contacts.add(address);
      if (isCaughtUp && machine.size == 1 && hadSoleNode) {
        machine.disk.former = new FormerCluster(List.of(address), List.of(id));
        former.predecessors().forEach(it -> machine.disk.former = machine.disk.former.after(it));
        exit("rejoining");
        return false;
      }
    }
    return isCaughtUp && !isNew;
  }

  private void serve() {
    if (isVoter && controlPlane.isEmpty() && isOldest()) {
      takeOver();
    }
    replica.ifPresent(Replica::onTick);
    controlPlane.ifPresent(ControlPlane::tick);
  }

  void takeOver() {
    controlPlane = Optional.empty(); // the node outlives an earlier control plane
    controlPlane = Optional.of(new ControlPlane(this));
  }

  private void leave(String why) {
    advance(this, Status.DOWN);
    members(it -> it != this && hears(it)).forEach(other -> view.forEach(other::advance));
    exit(why);
  }

  @Override
  void exit(String why) {
    if (isRunning) {
      mesh.log(why, this);
      isRunning = false;
      machine.process = Optional.empty();
      machine.startsAtSecond = mesh.second + 1 + mesh.random.nextInt(4);
    }
  }

  @Override
  void onMembersChanged() {
    List<DowningAdapter.Member> all = new ArrayList<>();
    for (Member it : members) {
      boolean hasBeenUp = status(it) != Status.JOINING && it.upNumber > 0;
      all.add(new DowningAdapter.Member(it.name, it.isVoter, hasBeenUp, !has(it)));
    }
    downing.see(all);
    admitted =
        members(it -> it.isVoter && status(it) != Status.JOINING).stream()
            .map(it -> it.id)
            .toList();
  }

  @Override
  public List<ClusterNode> members() {
    return admitted;
  }

  @Override
  public void send(ClusterNode to, ReplicaMessage request) {
    mesh.send(this, to, request);
  }

  @Override
  public void reply(ClusterNode to, ReplicaMessage.Status status) {
    mesh.send(this, to, status);
  }

  @Override
  public void store(StoredData data) {
    machine.disk.write(data);
  }

  @Override
  public void log(String text) {}

  @Override
  public void warn(String text) {
    mesh.log("warning", this + " is " + text);
  }

  @Override
  public void onCaughtUp() {
    isCaughtUp = true;
    machine.disk.isIntact = mesh.current.isEmpty() || machine.disk.isOf(mesh.current);
  }

  @Override
  public void onMeshStopped() {}

  @Override
  public void onRefused(String reason) {
    mesh.log("refusal", "the store of " + this + " " + reason);
    leave("refused");
  }
}
