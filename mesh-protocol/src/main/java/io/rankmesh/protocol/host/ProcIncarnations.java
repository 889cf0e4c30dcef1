package io.rankmesh.protocol.host;

import com.fasterxml.jackson.annotation.JsonTypeName;
import io.rankmesh.topology.ProcIncarnation;
import io.rankmesh.topology.RankSet;
import io.rankmesh.topology.WorldId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Any number of procs of one world that are started with the same incarnation number.
 *
 * @param incarnation the incarnation number; higher than in any earlier incarnation of these procs
 */
@JsonTypeName("proc-incarnations")
public record ProcIncarnations(WorldId world, RankSet ranks, long incarnation) {
  /** Groups procs by world and incarnation number. */
  public static List<ProcIncarnations> of(Collection<ProcIncarnation> procs) {
    Map<ProcIncarnations, List<Integer>> ranks = new LinkedHashMap<>();
    for (ProcIncarnation proc : procs) {
      var key = new ProcIncarnations(proc.id().world(), RankSet.none(), proc.incarnation());
      ranks.computeIfAbsent(key, k -> new ArrayList<>()).add(proc.id().rank().value());
    }
    return ranks.entrySet().stream()
        .map(same ->
            new ProcIncarnations(
                same.getKey().world, RankSet.of(same.getValue()), same.getKey().incarnation))
        .toList();
  }

  public int size() {
    return ranks.size();
  }

  /** Returns each proc, in rank order. */
  public Stream<ProcIncarnation> stream() {
    return ranks.stream().mapToObj(rank -> new ProcIncarnation(world.proc(rank), incarnation));
  }
}
