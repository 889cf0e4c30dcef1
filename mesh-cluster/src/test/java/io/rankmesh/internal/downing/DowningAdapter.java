package io.rankmesh.internal.downing;

import io.rankmesh.internal.downing.PartitionDecision.Loss;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Gives the tests of other packages the {@link DowningStrategy} and the lease of one node. */
public final class DowningAdapter {
  private static final Verdict IDLE = new Verdict(Set.of(), Set.of(), false, false);

  private final String self;
  private final DowningStrategy strategy;
  private final LeaseExpiry lease;
  private final Set<String> present = new HashSet<>();
  private Roster roster = new Roster(List.of());

  /** The majority with which nothing was left to decide, or 0. Repeating that only costs time. */
  private int idleWith;

  /** A member of the cluster, which is either a voter or a host. */
  public record Member(String name, boolean isVoter, boolean hasBeenUp, boolean isDown) {}

  /**
   * See {@link DowningStrategy.Verdict}.
   *
   * @param called the missing voters, if the node waits for the control plane
   */
  public record Verdict(Set<String> down, Set<String> called, boolean hadSole, boolean mustExit) {}

  public DowningAdapter(String self, Duration stableAfter, LeaseSettings settings, long nowNs) {
    this.self = self;
    this.strategy = new DowningStrategy(self, stableAfter, settings);
    this.lease = new LeaseExpiry(settings, nowNs);
  }

  /** Sets the members, as {@link ClusterView} does. */
  public void see(List<Member> members) {
    boolean areFounders = members.stream().noneMatch(Member::hasBeenUp);
    List<Roster.Node> nodes = new ArrayList<>();
    present.clear();
    for (Member it : members) {
      Roster.Status admitted = it.isDown ? Roster.Status.LEAVING : Roster.Status.UP;
      Roster.Status status = it.hasBeenUp ? admitted : Roster.Status.JOINING;
      nodes.add(
          new Roster.Node(
              it.name, it.isVoter, !it.isVoter, areFounders ? Roster.Status.UP : status));
      if (!it.isDown) {
        present.add(it.name);
      }
    }
    roster = new Roster(nodes);
    idleWith = 0;
  }

  /** Decides, given the members that each observer can't reach. */
  public Verdict decide(
      Map<String, Set<String>> lost, Set<String> exited, int majority, long nowNs) {
    boolean isComplete = lost.isEmpty() && exited.isEmpty();
    if (isComplete && idleWith == majority) {
      return IDLE;
    }
    List<Loss> losses = new ArrayList<>();
    lost.forEach((observer, nodes) -> nodes.forEach(node -> losses.add(new Loss(observer, node))));
    Set<String> silent = lost.getOrDefault(self, Set.of());
    var seen = new DowningStrategy.Observation(roster, present, losses, silent, exited, majority);
    DowningStrategy.Verdict verdict = strategy.at(seen, nowNs);
    boolean waits = verdict.waitsFor() == DowningStrategy.Wait.CONTROL_PLANE;
    idleWith = isComplete && !waits ? majority : 0;
    Set<String> called = waits ? verdict.missingVoters() : Set.of();
    boolean hadSole = called.size() == 1 && called.containsAll(roster.voters());
    return new Verdict(verdict.down(), called, hadSole, verdict.mustExit());
  }

  public void confirmed(String member, LeaseSettings settings, long nowNs) {
    lease.confirmed(member, nowNs, settings, roster, nowNs);
  }

  public boolean holdsLease(long nowNs) {
    return lease.isHeld(nowNs);
  }

  public boolean needsHosts(long nowNs) {
    return lease.needsHosts(nowNs);
  }
}
