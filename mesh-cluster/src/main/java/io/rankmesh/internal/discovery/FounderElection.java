package io.rankmesh.internal.discovery;

import io.rankmesh.internal.discovery.NodeStatus.Candidate;
import io.rankmesh.internal.discovery.NodeStatus.Stage;
import io.rankmesh.internal.downing.ProcessProbe.Answer;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Decides how a node enters a cluster. Every node joins a cluster that exists. If there is none,
 * the control plane nodes elect the one that creates it.
 *
 * <p>A candidate needs the votes of a majority of all control plane nodes. A node votes for one
 * candidate, and for another one only when the first has withdrawn or has ended. So no two
 * candidates get a majority, whatever the order in which nodes start and find each other. A
 * candidate withdraws when it learns of one with a lower address, so that the votes don't remain
 * split.
 *
 * <p>The new cluster works when a majority of the control plane nodes has joined it. Akka ensures
 * that (see {@code NodeConfig}). A creator that is cut off before then waits, and joins the cluster
 * that the others have created in the meantime.
 *
 * <p>Not thread-safe. Each process needs its own instance.
 */
public final class FounderElection {
  private final String self;
  private final long uid;
  private final boolean isControlPlane;
  private final int nodes;
  private final long answerNs;
  private final long silenceNs;
  private final LongSupplier ids;

  private final ClusterReturn comeback;
  private final FormerCluster former;
  private final int mostNodes;
  private List<String> known;
  private Optional<Set<String>> listed = Optional.empty();
  private final Map<String, Heard> heard = new HashMap<>();
  private final Map<String, Long> silentSince = new HashMap<>();
  private Optional<Candidate> vote = Optional.empty();
  private boolean isReady;
  private boolean hasCreated;
  private boolean isReturning;
  private Optional<Long> otherClusterSince = Optional.empty();
  private Optional<Long> returnsSince = Optional.empty();
  private List<String> joined = List.of();
  private Optional<String> asked = Optional.empty();
  private long askedSinceNs;

  private record Heard(NodeStatus status, long atNs) {}

  /** What the node has to do now. */
  public sealed interface Step {
    /** Join the cluster of these nodes. */
    record Join(List<String> nodes) implements Step {}

    /** Create a cluster. */
    record Create() implements Step {}

    /** Leave a cluster that does not work yet, because there is another one: start again. */
    record Restart() implements Step {}

    /**
     * Wait for members of the old cluster, which may be running, although their machines do not
     * answer.
     */
    record WaitForMembers(List<String> silent) implements Step {}

    /**
     * Wait for other nodes.
     *
     * @param present the control plane nodes that answer, with this node if it is one; sorted
     */
    record Wait(List<String> present) implements Step {}
  }

  /**
   * Creates the election for one start of a node.
   *
   * @param self address of this node
   * @param uid number of its ActorSystem
   * @param former the cluster to which this control plane node returns if a member is running
   * @param leaseHolders see {@link ClusterReturn}
   * @param ids supplies a new number for each candidate
   */
  public FounderElection(
      String self,
      long uid,
      boolean isControlPlane,
      FormerCluster former,
      List<String> leaseHolders,
      DiscoverySettings settings,
      LongSupplier ids) {
    this.self = self;
    this.uid = uid;
    this.isControlPlane = isControlPlane;
    this.former = former;
    this.known = former.with(leaseHolders).members();
    this.comeback = new ClusterReturn(settings.silence(), leaseHolders, settings.grace());
    this.nodes = settings.nodes();
    this.mostNodes = settings.source().isPresent() ? nodes : Integer.MAX_VALUE;
    this.answerNs = settings.answer().toNanos();
    this.silenceNs = settings.silence().toNanos();
    this.ids = ids;
  }

  /** Returns how many of {@code nodes} control plane nodes a new cluster needs. */
  public static int majority(int nodes) {
    return nodes / 2 + 1;
  }

  /**
   * Records the control plane nodes that a lookup has found. Before the first one, there may be a
   * cluster of which this node does not know, so it takes part in no election.
   */
  public void listed(Collection<String> nodes) {
    listed = Optional.of(Set.copyOf(nodes));
  }

  /**
   * Returns the nodes whose status this node needs: those that were listed, known, or have asked.
   */
  public Set<String> contacts() {
    Set<String> contacts = new TreeSet<>(listed.orElse(Set.of()));
    contacts.addAll(known);
    contacts.addAll(former.controlPlane());
    heard.values().stream()
        .map(Heard::status)
        .filter(NodeStatus::isControlPlane)
        .forEach(status -> contacts.add(status.node()));
    contacts.remove(self);
    return contacts;
  }

  /**
   * Returns the nodes to ask for their status now. Each first question to a node opens connections,
   * so only control plane nodes ask all. A host asks one, and another one if that is silent, or is
   * in no cluster for long.
   *
   * @param machines whether a process listens at the addresses of the {@link #contacts}
   */
  public Set<String> asks(Map<String, Answer> machines, long nowNs) {
    List<String> open =
        machines.keySet().stream()
            .filter(node -> machines.get(node) == Answer.OPEN)
            .sorted()
            .toList();
    if (isControlPlane || open.isEmpty()) {
      return Set.copyOf(open);
    }
    if (asked.filter(open::contains).isEmpty()) {
      ask(open.get(Math.floorMod(ids.getAsLong(), open.size())), nowNs);
    } else if (nowNs - askedSinceNs >= (isPresent(asked.get(), nowNs) ? silenceNs : answerNs)) {
      ask(open.get((open.indexOf(asked.get()) + 1) % open.size()), nowNs);
    }
    return Set.of(asked.get());
  }

  private void ask(String node, long nowNs) {
    asked = Optional.of(node);
    askedSinceNs = nowNs;
  }

  /** Records what another node has reported. */
  public void heard(NodeStatus status, long nowNs) {
    heard.put(status.node(), new Heard(status, nowNs));
  }

  /**
   * Returns what this node reports to others.
   *
   * @param own how far Akka has come
   */
  public NodeStatus status(Stage own) {
    return new NodeStatus(self, uid, isControlPlane, stage(own), isReady, vote);
  }

  /** Akka needs a moment to create or join a cluster. */
  private Stage stage(Stage own) {
    if (own != Stage.LOOKING) {
      return own;
    }
    return hasCreated ? Stage.JOINING : isReturning ? Stage.RETURNING : Stage.LOOKING;
  }

  /**
   * Returns the next step.
   *
   * @param own how far Akka has come with the previous step
   * @param members the members of the node's cluster that can be reached, or have answered lately;
   *     empty while it is in none
   * @param machines whether a process listens at the addresses of the {@link #contacts}
   */
  public Step next(Stage own, Set<String> members, Map<String, Answer> machines, long nowNs) {
    machines.forEach(
        (node, answer) -> {
          silentSince.putIfAbsent(node, nowNs);
          if (answer == Answer.REFUSED) {
            heard.remove(node);
            silentSince.put(node, nowNs);
          }
        });
    if (own != Stage.LOOKING || hasCreated) {
      return isInTheWrongCluster(members, nowNs)
          ? new Step.Restart()
          : isControlPlane ? waiting(nowNs) : new Step.Join(joined);
    }
    List<String> up = controlPlane(Set.of(Stage.UP), nowNs);
    if (!up.isEmpty()) {
      return join(up);
    }
    if (!isControlPlane) {
      return waiting(nowNs);
    }
    Optional<Step> back = known.isEmpty() ? Optional.empty() : comeBack(machines, nowNs);
    isReturning = back.filter(Step.Join.class::isInstance).isPresent();
    if (back.isPresent()) {
      return back.get();
    }
    known = List.of();
    List<String> joining = controlPlane(Set.of(Stage.JOINING, Stage.RETURNING), nowNs);
    return joining.isEmpty() ? elect(machines, nowNs) : join(joining);
  }

  /** Akka begins again when it gets other nodes to join, so these change only if all are gone. */
  private Step join(List<String> nodes) {
    if (Collections.disjoint(joined, nodes)) {
      joined = nodes;
    }
    return new Step.Join(joined);
  }

  /**
   * Returns empty if no member of the old cluster is running. If only hosts are left there, the
   * other control plane nodes may just have created a new cluster.
   */
  private Optional<Step> comeBack(Map<String, Answer> machines, long nowNs) {
    Map<String, Answer> answers = new HashMap<>();
    for (String node : known) {
      Heard last = heard.get(node);
      boolean isNew =
          last != null && Set.of(Stage.LOOKING, Stage.RETURNING).contains(last.status().stage());
      answers.put(node, isNew ? Answer.REFUSED : machines.getOrDefault(node, Answer.NONE));
    }
    ClusterReturn.Step step = comeback.next(answers, nowNs);
    if (step instanceof ClusterReturn.Step.Join join) {
      boolean isSole = nodes == 1 && former.controlPlane().isEmpty();
      boolean isNewPossible =
          !isSole && !hasEachAnswered(machines, nowNs)
              || !controlPlane(Set.of(Stage.JOINING), nowNs).isEmpty() && !hasWaited(nowNs);
      return Optional.of(isNewPossible ? waiting(nowNs) : new Step.Join(join.members()));
    }
    return step instanceof ClusterReturn.Step.Wait wait
        ? Optional.of(new Step.WaitForMembers(wait.silent()))
        : Optional.empty();
  }

  /**
   * Returns whether there is a cluster that works, or one that others prefer. News of other members
   * may arrive before this node's cluster reports them, so they must be true for a while.
   */
  private boolean isInTheWrongCluster(Set<String> members, long nowNs) {
    String lowest = Stream.concat(members.stream(), Stream.of(self)).sorted().findFirst().get();
    boolean exists =
        !present(
                status ->
                    status.isControlPlane()
                        && !members.contains(status.node())
                        && (status.stage() == Stage.UP
                            || status.stage() == Stage.JOINING
                                && status.node().compareTo(lowest) < 0),
                nowNs)
            .isEmpty();
    otherClusterSince = exists ? otherClusterSince.or(() -> Optional.of(nowNs)) : Optional.empty();
    return otherClusterSince.filter(since -> nowNs - since >= answerNs).isPresent();
  }

  private Step elect(Map<String, Answer> machines, long nowNs) {
    List<NodeStatus> others = looking(nowNs);
    isReady =
        listed.isPresent()
            && isMajority(others)
            && others.size() + 1 <= mostNodes
            && hasEachAnswered(machines, nowNs);
    vote = vote.filter(candidate -> isBinding(candidate, machines, nowNs));
    Optional<Candidate> lowest =
        others.stream()
            .filter(NodeStatus::isCandidate)
            .min(Comparator.comparing(NodeStatus::node))
            .flatMap(NodeStatus::vote);
    if (isReady && vote.isEmpty()) {
      boolean isFirst =
          others.stream()
              .filter(other -> other.isReady() && other.vote().isEmpty())
              .allMatch(other -> self.compareTo(other.node()) < 0);
      vote = lowest.or(() -> isFirst ? Optional.of(newCandidate()) : Optional.empty());
    } else if (isCandidate() && lowest.filter(it -> it.node().compareTo(self) < 0).isPresent()) {
      vote = lowest;
    }
    List<NodeStatus> voters = others.stream().filter(other -> other.vote().equals(vote)).toList();
    if (isCandidate() && isMajority(voters)) {
      hasCreated = true;
      return new Step.Create();
    }
    return waiting(nowNs);
  }

  private boolean isMajority(List<NodeStatus> others) {
    return others.size() + 1 >= majority(nodes)
        && former.missing(others.stream().map(NodeStatus::node).toList(), nodes).isEmpty();
  }

  private Candidate newCandidate() {
    return new Candidate(self, ids.getAsLong());
  }

  private boolean isCandidate() {
    return status(Stage.LOOKING).isCandidate();
  }

  /** A new cluster that does not work by now needs this node, which prefers its old one. */
  private boolean hasWaited(long nowNs) {
    returnsSince = returnsSince.or(() -> Optional.of(nowNs));
    return nowNs - returnsSince.get() >= silenceNs;
  }

  private boolean hasEachAnswered(Map<String, Answer> machines, long nowNs) {
    return machines.keySet().stream().allMatch(node -> hasAnswered(node, machines, nowNs));
  }

  /** A node that has not answered may be a member of a cluster, which others can join. */
  private boolean hasAnswered(String node, Map<String, Answer> machines, long nowNs) {
    return node.equals(self)
        || machines.get(node) == Answer.REFUSED
        || heard.containsKey(node)
        || nowNs - silentSince.get(node) >= answerNs;
  }

  /** Returns whether the candidate may still create a cluster with the vote of this node. */
  private boolean isBinding(Candidate candidate, Map<String, Answer> machines, long nowNs) {
    if (candidate.node().equals(self)) {
      return isReady;
    }
    Heard last = heard.get(candidate.node());
    return last != null
        && machines.get(candidate.node()) != Answer.REFUSED
        && last.status().vote().equals(Optional.of(candidate))
        && nowNs - last.atNs() < silenceNs;
  }

  private Step waiting(long nowNs) {
    Set<String> present = new TreeSet<>(present(status -> status.isControlPlane(), nowNs));
    if (isControlPlane) {
      present.add(self);
    }
    return new Step.Wait(List.copyOf(present));
  }

  private List<String> controlPlane(Set<Stage> stages, long nowNs) {
    return present(status -> status.isControlPlane() && stages.contains(status.stage()), nowNs);
  }

  /**
   * Returns whether the node with this UID has answered lately. A node that is started again has
   * another UID.
   */
  boolean isPresent(String node, long uid, long nowNs) {
    return recent(nowNs).anyMatch(status -> status.node().equals(node) && status.uid() == uid);
  }

  /** Returns whether another node has answered lately. */
  boolean isPresent(String node, long nowNs) {
    return recent(nowNs).anyMatch(status -> status.node().equals(node));
  }

  private List<NodeStatus> looking(long nowNs) {
    return recent(nowNs)
        .filter(status -> status.isControlPlane() && status.stage() == Stage.LOOKING)
        .toList();
  }

  private List<String> present(Predicate<NodeStatus> which, long nowNs) {
    return recent(nowNs).filter(which).map(NodeStatus::node).sorted().toList();
  }

  private Stream<NodeStatus> recent(long nowNs) {
    return heard.values().stream().filter(it -> nowNs - it.atNs() < answerNs).map(Heard::status);
  }
}
