package io.rankmesh.internal.simulation;

import com.typesafe.config.ConfigFactory;
import io.rankmesh.internal.discovery.FormationAdapter;
import io.rankmesh.internal.discovery.FormerCluster;
import io.rankmesh.internal.downing.DowningAdapter;
import io.rankmesh.internal.downing.LeaseSettings;
import io.rankmesh.internal.downing.ProcessProbe;
import io.rankmesh.internal.protocol.StoreMessage;
import io.rankmesh.internal.protocol.StoredData;
import io.rankmesh.internal.store.core.Acceptor;
import io.rankmesh.internal.store.core.Voters;
import io.rankmesh.protocol.Epoch;
import io.rankmesh.protocol.host.ClusterNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/** One process. Each step stands for the actor that it names, and asks the real decision. */
final class Node extends Member implements Acceptor.Context {
  static final Duration SILENCE = Duration.ofSeconds(10);
  static final Duration OUTAGE = Duration.ofSeconds(80);
  static final Duration STABLE_AFTER = Duration.ofSeconds(7);

  /** The interval of the seed node process, and of the calls of a waiting node. */
  private static final int ROUND_SECONDS = 5;

  /** How long a node that shuts down tries to leave its cluster. */
  static final int LEAVE_SECONDS = 5;

  private static final LeaseSettings WITH_RESOLVER =
      LeaseSettings.from(
          ConfigFactory.parseMap(
                  Map.of(
                      "akka.cluster.split-brain-resolver.stable-after",
                      STABLE_AFTER,
                      "mesh.tolerated-outage",
                      OUTAGE.toSeconds() + "s"))
              .withFallback(ConfigFactory.defaultReference()));

  final LeaseSettings leases =
      mesh.isEmbedded ? WITH_RESOLVER : new LeaseSettings(SILENCE, OUTAGE, majority);
  final DowningAdapter downing;
  final Optional<Acceptor> acceptor;
  final Set<ClusterNode> released = new HashSet<>();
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

  private boolean isCaughtUp;
  private long exitsAtSecond = Long.MAX_VALUE;
  private long takesOverAtSecond;
  private List<Member> lastLost = List.of();
  private int secondsStable;
  private int secondsUnreachable;
  private int secondsWaiting;

  Node(SimulatedMesh mesh, Machine machine) {
    super(mesh, machine);
    downing = new DowningAdapter(name, STABLE_AFTER, leases, mesh.nowNs());
    formation = new FormationAdapter(id.address(), !isNew, former, machine.size, SILENCE);
    contacts.addAll(formerContacts());
    List<StoredData> files = List.copyOf(machine.disk.files.values());
    int voters = mesh.isEmbedded ? Voters.NONE : machine.size;
    acceptor =
        isControlPlane ? Optional.of(new Acceptor(id, files, voters, this)) : Optional.empty();
  }

  void tick() {
    if (isControlPlane && !mesh.isEmbedded) {
      recordMembers();
    }
    if (status(this) == Status.EXITING || mesh.second >= exitsAtSecond) {
      spreadView();
      exit("stopped");
      return;
    }
    if (view.isEmpty()) {
      if (mesh.isEmbedded) {
        bootstrap();
      } else {
        findCluster();
      }
      return;
    }
    List<Runnable> steps =
        List.of(
            this::gossip,
            this::renewLease,
            mesh.isEmbedded ? this::resolve : this::down,
            this::serve);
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
        isControlPlane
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

      join(this);
    }
  }

  /** How an application forms its cluster. It is up to the application that there is only one. */
  private void bootstrap() {
    List<Node> reached = mesh.running().stream().filter(this::reaches).toList();

    Optional<Node> member = mesh.shuffled(reached).stream().filter(it -> it.has(it)).findFirst();
    if (member.isPresent()) {
      join(member.get());
    } else if (isControlPlane && mesh.running().stream().noneMatch(it -> it.has(it))) {
      join(this);
    }
  }

  /** {@code CoordinatedShutdown}: a host stops its ranks and says so, and the node leaves. */
  void shutDown() {
    mesh.log("orderly stop", this);
    exitsAtSecond = Math.min(exitsAtSecond, mesh.second + LEAVE_SECONDS);
    ranks.clear();
    for (Member member : members(it -> isHost && reaches(it))) {
      ((Node) member).released.add(id);
      ((Node) member).downing.released(name);
    }
    if (has(this)) {
      advance(this, Status.LEAVING);
    }
  }

  boolean takesRanks() {
    return isHost && exitsAtSecond == Long.MAX_VALUE;
  }

  /** {@code FormerClusterWriter}. */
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
    return former.contacts(id.address());
  }

  private void reportExit(ClusterNode node, List<String> others) {
    Stream.concat(members(this::has).stream().map(it -> it.id.address()), others.stream())
        .flatMap(address -> mesh.reached(this, address).stream())
        .forEach(recipient -> recipient.onExited(node));
  }

  private void onExited(ClusterNode node) {
    if (members(it -> it.id.equals(node) && has(it) && !isUnreachable(it)).isEmpty()) {
      released.add(node);
      downing.exited(node.address() + "#" + node.uid());
    }
  }

  /** {@code LeaseAgent}. A later process at the address of a member reports that member's exit. */
  private void renewLease() {
    members(it -> isUnreachable(it) && !it.isRunning).stream()
        .filter(it -> mesh.reached(this, it.id.address()).isPresent())
        .forEach(it -> onExited(it.id));
    if (isHost) {
      boolean isExtending = downing.ask(!ranks.isEmpty(), mesh.nowNs());
      boolean needsHosts = downing.needsHosts(mesh.nowNs());
      for (Member member : members(it -> has(it) && reaches(it) && it.has(this) && it.has(it))) {
        Node other = (Node) member;
        if ((other.isControlPlane || other == this || needsHosts)
            && !other.downing.hasExited(other.name)) {
          other.downing.confirm(name, isExtending, mesh.nowNs());
          if (!other.isControlPlane || other.isCaughtUp || mesh.isEmbedded) {
            downing.confirmed(other.name, other.leases, mesh.nowNs());
          }
        }
      }
    }
  }

  /** Akka's split brain resolver, with keep-majority or keep-oldest, and down-all-when-unstable. */
  private void resolve() {
    List<Member> lost = members(it -> has(it) && status(it) != Status.EXITING && isUnreachable(it));
    secondsStable = lost.equals(lastLost) ? secondsStable + 1 : 0;
    secondsUnreachable = lost.isEmpty() ? 0 : secondsUnreachable + 1;
    lastLost = lost;
    List<Member> counted = members(it -> isUpOrLeaving(it) || lost.contains(it));
    if (secondsUnreachable > STABLE_AFTER.toSeconds() * 7 / 4) {
      leave("unstable");
    } else if (!lost.isEmpty() && secondsStable >= STABLE_AFTER.toSeconds()) {
      int lead = counted.size() - 2 * lost.size();
      Optional<Member> oldest =
          counted.stream().filter(this::isAdmitted).min(Comparator.comparing(it -> it.upNumber));
      if (mesh.keepsOldest && oldest.stream().allMatch(lost::contains)) {
        leave("without the oldest");
      } else if (!mesh.keepsOldest && (lead < 0 || (lead == 0 && lost.contains(counted.get(0))))) {
        leave("minority");
      } else if (isLeader()) {
        lost.forEach(it -> advance(it, Status.DOWN));
      }
    }
  }

  /** {@code DowningActor}. */
  private void down() {
    if (downing.hasExited(name)) {
      return;
    }
    Map<String, Set<String>> lost = new HashMap<>();
    int least = Integer.MAX_VALUE;
    for (Member member : members) {
      for (Member subject :
          hears(member) ? member.members(member::isUnreachable) : List.<Member>of()) {
        lost.computeIfAbsent(member.name, first -> new TreeSet<>()).add(subject.name);
      }
      least =
          member.isControlPlane && member.upNumber > 0 ? Math.min(least, member.majority) : least;
    }
    DowningAdapter.Verdict verdict =
        downing.decide(lost, least == Integer.MAX_VALUE ? majority : least, mesh.nowNs());
    for (Member member : members(it -> verdict.down().contains(it.name))) {
      mesh.log("down", member + " by " + this);
      advance(member, Status.DOWN);
    }
    secondsWaiting = verdict.lacksControlPlane() ? secondsWaiting + 1 : 0;
    if (verdict.mustExit()) {
      leave(upNumber == 0 ? "not admitted" : "gave up");
    } else if (secondsWaiting > 0
        && secondsWaiting % ROUND_SECONDS == 0
        && Stream.concat(
                verdict.missing().stream().map(node -> node.substring(0, node.indexOf('#'))),
                machine.seeds.stream().map(seed -> seed.address))
            .flatMap(address -> mesh.reached(this, address).stream())
            .anyMatch(callee -> callee.dismisses(id.address()))) {
      leave("dismissed");
    }
  }

  /**
   * How {@code DowningActor} and {@code SeedJoiner} answer a node that waits for a control plane.
   */
  private boolean dismisses(String caller) {
    if (former.nodes().contains(caller)) {
      contacts.add(caller);
    }
    return isCaughtUp && members(it -> has(it) && it.id.address().equals(caller)).isEmpty();
  }

  /** With Akka's resolver, a takeover waits for the removal margin of a downed predecessor. */
  private void serve() {
    if (!members(it -> it.isControlPlane && !has(it)).isEmpty()) {
      takesOverAtSecond = mesh.second + mesh.removalMargin().toSeconds();
    }
    if (isControlPlane
        && controlPlane.isEmpty()
        && isOldest()
        && mesh.second >= takesOverAtSecond) {
      takeOver();
    }
    acceptor.ifPresent(Acceptor::onTick);
    controlPlane.ifPresent(ControlPlane::tick);
  }

  void takeOver() {
    controlPlane = Optional.empty(); // the node outlives an earlier control plane
    controlPlane = Optional.of(new ControlPlane(this));
  }

  private void leave(String why) {
    advance(this, Status.DOWN);
    spreadView();
    exit(why);
  }

  private void spreadView() {
    members(it -> it != this && hears(it)).forEach(other -> view.forEach(other::advance));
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
      String admittedAs = has(it) ? status(it).name() : "LEAVING";
      String status = isAdmitted(it) ? admittedAs : "JOINING";
      all.add(new DowningAdapter.Member(it.name, it.isControlPlane, it.isHost, status, !has(it)));
    }
    downing.see(all, mesh.nowNs());
    if (!members(it -> it.isHost && !has(it)).isEmpty()) {
      downing.hostDowned(mesh.nowNs());
    }
    admitted =
        members(it -> it.isControlPlane && status(it).compareTo(Status.UP) >= 0).stream()
            .filter(it -> has(this) && !(mesh.isEmbedded && status(it) == Status.EXITING))
            .map(it -> it.id)
            .toList();
  }

  @Override
  public List<ClusterNode> controlPlaneNodes() {
    return admitted;
  }

  @Override
  public void send(ClusterNode to, StoreMessage request) {
    mesh.send(this, to, request);
  }

  @Override
  public void reply(ClusterNode to, StoreMessage.Status status) {
    mesh.send(this, to, status);
  }

  @Override
  public void store(StoredData data) {
    machine.disk.write(data);
  }

  @Override
  public void log(String text) {}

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
