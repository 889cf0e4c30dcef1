package io.rankmesh.actor;

import static java.util.Objects.requireNonNull;

import akka.annotation.InternalApi;
import io.rankmesh.service.ServiceStatus;
import io.rankmesh.topology.ValueMesh;
import io.rankmesh.topology.ValueMesh.Run;
import io.rankmesh.topology.ValueOverlay;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Optional;

/**
 * The status of a resource at every rank.
 *
 * @param service of a running service, its shards and nodes. It covers the whole service, even if
 *     the statuses are those of a slice.
 */
public record StatusMesh(ValueMesh<Status> statuses, Optional<ServiceStatus> service) {
  private static final int FIRST_FAILURE = new Status.Failed("").stage();

  /** Orders Unknown above all stages except failures, because the rank may have failed too. */
  private static final Comparator<Status> BY_BADNESS =
      Comparator.<Status, Boolean>comparing(status -> status.stage() >= FIRST_FAILURE)
          .thenComparing(status -> status instanceof Status.Unknown)
          .thenComparingInt(Status::stage);

  public StatusMesh {
    requireNonNull(statuses, "statuses");
  }

  /** Creates the statuses of a resource that is not a service. */
  public StatusMesh(ValueMesh<Status> statuses) {
    this(statuses, Optional.empty());
  }

  /**
   * Creates a mesh of {@code size} ranks with the known statuses. All other ranks are Unknown.
   *
   * @hidden
   */
  @InternalApi
  public static StatusMesh of(int size, ValueOverlay<Status> known) {
    return new StatusMesh(known.toMesh(size, new Status.Unknown()));
  }

  /**
   * Returns the worst status of all ranks: the latest stage, where Unknown comes after Stopped and
   * before Failed. Among equal stages, the status of the lowest rank is returned.
   *
   * @throws NoSuchElementException if the mesh has no ranks
   */
  public Status worst() {
    return statuses.runs().stream()
        .map(Run::value)
        .reduce((worst, next) -> BY_BADNESS.compare(next, worst) > 0 ? next : worst)
        .orElseThrow();
  }

  /**
   * Returns the number of ranks in each stage, in the order of stages, such as {@code {Running=46,
   * Failed=1}}.
   */
  public Map<String, Integer> counts() {
    Map<String, Integer> counts = new LinkedHashMap<>();
    statuses.runs().stream()
        .sorted(Comparator.comparingInt(run -> run.value().stage()))
        .forEach(run ->
            counts.merge(
                run.value().getClass().getSimpleName(), run.end() - run.start(), Integer::sum));
    return Collections.unmodifiableMap(counts);
  }

  /** Returns text such as {@code ranks 0-46 Running, rank 47 Failed: out of memory}. */
  @Override
  public String toString() {
    return statuses.toString();
  }
}
