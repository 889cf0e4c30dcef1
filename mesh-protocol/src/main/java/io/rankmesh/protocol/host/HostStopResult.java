package io.rankmesh.protocol.host;

import com.fasterxml.jackson.annotation.JsonTypeName;
import io.rankmesh.admin.ProcExit;
import io.rankmesh.admin.ProcTermination;
import io.rankmesh.admin.ProcTermination.Step;
import io.rankmesh.admin.WorldCause;
import io.rankmesh.protocol.ProtocolMessage;
import io.rankmesh.topology.RankSet;
import io.rankmesh.topology.WorldId;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Reply to a Stop or StopWorld: how the procs of a host terminated.
 *
 * @param node address of the host's cluster node
 * @param ended the procs that this request terminated, grouped by outcome
 * @param stuck the members of services that have outlasted their interrupt, and still run. The stop
 *     is not confirmed while there are any.
 * @param ignored the reason when nothing was stopped because the request had an older epoch
 */
@JsonTypeName("host-stop-result")
public record HostStopResult(
    String node,
    List<ProcTerminations> ended,
    List<WorldCause.CannotStop> stuck,
    Optional<String> ignored)
    implements ProtocolMessage {
  /** Creates the result for procs that have terminated. */
  public static HostStopResult of(
      String node, List<ProcTermination> ended, List<WorldCause.CannotStop> stuck) {
    Map<ProcTerminations, List<Integer>> ranks = new LinkedHashMap<>();
    for (ProcTermination termination : ended) {
      var alike =
          new ProcTerminations(
              termination.proc().world(),
              RankSet.none(),
              termination.outcome(),
              termination.step());
      ranks.computeIfAbsent(alike, a -> new ArrayList<>()).add(termination.proc().rank().value());
    }
    List<ProcTerminations> together = new ArrayList<>();
    ranks.forEach((alike, some) -> together.add(alike.with(some)));
    return new HostStopResult(node, together, stuck, Optional.empty());
  }

  /** Creates the result for a request that was ignored. */
  public static HostStopResult ignored(String node, String why) {
    return new HostStopResult(node, List.of(), List.of(), Optional.of(why));
  }

  /** Returns whether the request was obeyed, and has left no member of this world running. */
  public boolean confirmsStopOf(WorldId world) {
    return ignored.isEmpty()
        && stuck.stream().noneMatch(member -> member.proc().world().equals(world));
  }

  /** Returns each proc that this request terminated. */
  public Stream<ProcTermination> each() {
    return ended.stream().flatMap(ProcTerminations::each);
  }

  /** Procs of a world that terminated in the same way. */
  @JsonTypeName("host-stop-result.proc-terminations")
  public record ProcTerminations(
      WorldId world, RankSet ranks, ProcExit.Outcome outcome, Step step) {
    private ProcTerminations with(List<Integer> some) {
      return new ProcTerminations(world, RankSet.of(some), outcome, step);
    }

    private Stream<ProcTermination> each() {
      return ranks.stream().mapToObj(rank -> new ProcTermination(world.proc(rank), outcome, step));
    }
  }
}
