package io.rankmesh.internal.client;

import io.rankmesh.WorldSpec;
import io.rankmesh.admin.ProcInfo;
import io.rankmesh.admin.WorldSnapshot;
import io.rankmesh.admin.WorldStatus;
import io.rankmesh.internal.client.Verdict.Failed;
import io.rankmesh.internal.client.Verdict.Pending;
import io.rankmesh.internal.client.Verdict.Reached;
import io.rankmesh.internal.client.WaitLimits.Timeout;
import io.rankmesh.internal.error.ErrorText;
import io.rankmesh.internal.protocol.WorldComparison;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * The {@link Goal} of {@code getOrCreateWorld}: all ranks of the existing world run, or its name is
 * free. The result is empty in the second case.
 */
final class WorldAcquisition implements Goal<WorldAcquisition.State, Optional<WorldSnapshot>> {
  private final WorldSpec spec;
  private final ClientSettings settings;
  private List<String> awaited = List.of();
  private List<String> logged = List.of();
  private Optional<Instant> logFrom = Optional.empty();

  /**
   * How the existing world of the same name compares with the specification.
   *
   * @param world its snapshot, if it exists
   */
  record State(WorldComparison comparison, Optional<WorldSnapshot> world) {}

  WorldAcquisition(WorldSpec spec, ClientSettings settings) {
    this.spec = spec;
    this.settings = settings;
  }

  @Override
  public WaitLimits limits() {
    return WaitLimits.ofCreation(spec, settings);
  }

  @Override
  public Verdict<Optional<WorldSnapshot>> judge(State state, Instant now) {
    if (state.comparison() instanceof WorldComparison.Absent) {
      return new Reached<>(Optional.empty());
    }
    if (state.comparison() instanceof WorldComparison.Exists exists
        && !exists.differences().isEmpty()) {
      String why =
          "it exists, but differs from the specification; use it as it is with Mesh.world, or stop it if nothing uses it";
      return new Failed<>(error(why, exists.differences()));
    }
    return state
        .world()
        .map(world -> onWorld(world, now))
        .orElseGet(() -> await(List.of("the previous world of this name is being stopped"), now));
  }

  private Verdict<Optional<WorldSnapshot>> onWorld(WorldSnapshot world, Instant now) {
    List<String> missing = Ranks.ALL.missing(world);
    if (missing.isEmpty()) {
      return new Reached<>(Optional.of(world));
    }
    if (world.status() instanceof WorldStatus.Failed) {
      return new Failed<>(error("its programs have failed; stop it to run them again", missing));
    }
    Optional<String> obstacle =
        RunningRanks.obstacle(world, Ranks.ALL, world.procs().stream().map(ProcInfo::health));
    return obstacle.isPresent()
        ? new Failed<>(error(obstacle.get(), missing))
        : await(missing, now);
  }

  /**
   * Returns a pending verdict. Logs what is missing once the wait has lasted for a retry interval.
   */
  private Verdict<Optional<WorldSnapshot>> await(List<String> what, Instant now) {
    awaited = what;
    logFrom = logFrom.or(() -> Optional.of(now.plus(settings.retryInterval())));
    if (now.isAfter(logFrom.get())) {
      logged = WorldCreation.logProgress(spec.id(), logged, what);
    }
    return new Pending<>(what);
  }

  @Override
  public String timedOut(Timeout expired, State state) {
    long millis = expired.after().toMillis();
    return error("not live after a wait of " + millis + " ms; try again, or stop it", awaited);
  }

  private String error(String why, List<String> details) {
    return "world " + spec.id() + ": " + why + ErrorText.indented(details);
  }
}
