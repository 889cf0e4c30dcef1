package io.rankmesh.internal.controlplane.core.service.rules;

import static io.rankmesh.internal.controlplane.core.service.rules.Purpose.BALANCE;
import static io.rankmesh.internal.controlplane.core.service.rules.Purpose.CONTINUE;
import static io.rankmesh.internal.controlplane.core.service.rules.Purpose.MAKE_ROOM;
import static io.rankmesh.internal.controlplane.core.service.rules.Purpose.OVERTAKE;
import static io.rankmesh.internal.controlplane.core.service.rules.Purpose.PREEMPT;
import static io.rankmesh.internal.controlplane.core.service.rules.Purpose.PROBE;
import static io.rankmesh.internal.controlplane.core.service.rules.Purpose.RESCUE;
import static io.rankmesh.internal.controlplane.core.service.rules.Purpose.SPREAD;
import static io.rankmesh.internal.controlplane.core.service.rules.Purpose.START;
import static io.rankmesh.internal.controlplane.core.service.rules.Purpose.SWAP;
import static io.rankmesh.internal.controlplane.core.service.rules.Purpose.TRIAL;
import static java.util.Objects.requireNonNull;

import io.rankmesh.internal.controlplane.core.service.model.Host;
import io.rankmesh.internal.controlplane.core.service.model.Ruling;
import io.rankmesh.internal.controlplane.core.service.model.ServiceRank;
import io.rankmesh.service.WaitReason;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/**
 * The list of all rules. Each start and each move must pass them, and a move in progress is checked
 * again in each plan, up to its switch. Each answer is the first refusal, or else the first wait,
 * or else yes.
 */
public final class Rules {
  /** A host will take a rank when other ranks have left it. */
  public static final Ruling.Wait FREEING_ROOM = new Ruling.Wait(WaitReason.FREEING_ROOM);

  private static final Rule ROOM = new RoomRule();

  /**
   * The rules, with the purposes to which they apply. They go from the most basic to the most
   * specific, which decides the reason that an operator sees.
   */
  private static final List<Entry> ALL =
      List.of(
          // Can the rank run on the host?
          always(new UsableRule()),
          always(new SizeRule()),
          always(new BlockedRule()),
          always(new BackoffRule()),
          always(new LastReplicaRule()),
          always(new ColdStartRule()),
          always(new ReplicaRule()),
          always(ROOM),
          // Is the room meant for it?
          always(new UpdateRule()),
          always(new AbsentNodeRule()),
          always(new RemovalRule()),
          // Is it worth giving up the place that the rank has?
          always(new CandidateRule()),
          always(new PhaseRule()),
          always(new TrustRule()),
          only(new PriorityRule(), PREEMPT),
          only(new RetirementRule(), MAKE_ROOM, PREEMPT, TRIAL, SPREAD, BALANCE, PROBE),
          only(new RescueRule(), RESCUE, CONTINUE),
          only(new SlowLoadRule(), OVERTAKE),
          only(new BrokenShardRule(), MAKE_ROOM, PREEMPT, SPREAD, BALANCE, PROBE),
          only(new TrialRule(), SPREAD, BALANCE, PROBE),
          only(new ZoneRule(), SPREAD, BALANCE, PROBE),
          only(new FilesRule(), SWAP, SPREAD, BALANCE),
          only(new ResizeRule(), BALANCE, PROBE),
          only(new CalmRule(), BALANCE, PROBE));

  private static final Map<Purpose, List<Rule>> BY_PURPOSE = new EnumMap<>(Purpose.class);

  static {
    for (Entry entry : ALL) {
      for (Purpose purpose : entry.purposes) {
        BY_PURPOSE.computeIfAbsent(purpose, first -> new ArrayList<>()).add(entry.rule);
      }
    }
  }

  private record Entry(Rule rule, List<Purpose> purposes) {}

  private Rules() {}

  private static Entry always(Rule rule) {
    return only(rule, Purpose.values());
  }

  private static Entry only(Rule rule, Purpose... purposes) {
    return new Entry(rule, List.of(purposes));
  }

  /** Returns whether a rank may give up the place that the plan has for it so far. */
  public static Ruling mayLeave(ServiceRank rank, Purpose purpose) {
    return ask(purpose, rule -> rule.mayLeave(rank, purpose));
  }

  /** Returns whether a rank that has no place, or may leave its place, may go to a host. */
  public static Ruling mayTake(ServiceRank rank, Host host, Purpose purpose) {
    return ask(purpose, rule -> rule.mayTake(rank, host, purpose));
  }

  /** Returns whether a rank that needs a host may have another one move or stop for it. */
  public static Ruling mayDisplace(ServiceRank rank, ServiceRank other, Purpose purpose) {
    Ruling ruling = mayLeave(other, purpose);
    return ruling.isYes() ? ask(purpose, rule -> rule.mayDisplace(rank, other, purpose)) : ruling;
  }

  /** Returns whether a rank may leave its place for a host. */
  public static boolean mayMove(ServiceRank rank, Host host, Purpose purpose) {
    return mayLeave(rank, purpose).isYes()
        && !rank.isPlannedOn(host)
        && mayTake(rank, host, purpose).isYes();
  }

  private static Ruling ask(Purpose purpose, Function<Rule, Ruling> question) {
    Ruling result = Ruling.YES;
    for (Rule rule : rulesFor(purpose)) {
      Ruling ruling = question.apply(rule);
      if (Ruling.isRefusal(ruling)) {
        return ruling;
      }
      result = result.isYes() ? ruling : result;
    }
    return result;
  }

  private static List<Rule> rulesFor(Purpose purpose) {
    return requireNonNull(BY_PURPOSE.get(purpose));
  }

  /** Returns whether a host would take a rank if other ranks left it. */
  public static boolean lacksOnlyRoom(ServiceRank rank, Host host, Purpose purpose) {
    for (Rule rule : rulesFor(purpose)) {
      Ruling ruling = rule.mayTake(rank, host, purpose);
      if (rule.equals(ROOM) ? !Ruling.isRefusal(ruling) : !ruling.isYes()) {
        return false;
      }
    }
    return true;
  }

  /**
   * Returns why no host takes a rank that needs one: the objection to the host that has come
   * closest, by passing the most rules.
   */
  public static Ruling.Objection explain(ServiceRank rank) {
    List<Rule> rules = rulesFor(START);
    Ruling closest = UsableRule.NO_HOST;
    int mostPassed = 0;
    for (Host host : rank.service().hosts()) {
      int passed = 0;
      while (passed < rules.size()
          && !Ruling.isRefusal(rules.get(passed).mayTake(rank, host, START))) {
        passed++;
      }
      if (passed > mostPassed && mayTake(rank, host, START) instanceof Ruling.Objection objection) {
        mostPassed = passed;
        closest = objection;
      }
    }
    return (Ruling.Objection) closest;
  }
}
