package io.rankmesh.cli.options;

import io.rankmesh.WorldSpec;
import io.rankmesh.internal.settings.Settings;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The options that control how a world recovers from lost ranks. */
public final class RecoveryOptions {
  /** What happens to a world that has lost ranks. */
  enum Recovery {
    EVICT("evict"),
    RESPAWN("respawn"),
    RESTART_ALL("restart-all");

    private final String text;

    Recovery(String text) {
      this.text = text;
    }

    @Override
    public String toString() {
      return text;
    }
  }

  @Spec(Spec.Target.MIXEE)
  private CommandSpec command;

  @Option(
      names = "--recovery",
      paramLabel = "POLICY",
      description = {
        "What to do when a rank is lost:",
        "evict: stop the world unless the rank returns; the other ranks of an external"
            + " program keep running (default).",
        "respawn: restart the rank.",
        "restart-all: restart all ranks, as collective operations require."
      })
  private Recovery recovery = Recovery.EVICT;

  @Option(
      names = "--max-restarts",
      paramLabel = "N",
      description = {
        "Maximum number of restarts per rank (per world with restart-all) within"
            + " --restart-window.",
        "Default: mesh.client.max-restarts (3)."
      },
      converter = Arguments.Count.class)
  private Optional<Integer> maxRestarts = Optional.empty();

  @Option(
      names = "--restart-window",
      paramLabel = "TIME",
      description = {
        "Period in which restarts are counted.",
        "Default: mesh.client.restart-window (5m)."
      })
  private Optional<Duration> restartWindow = Optional.empty();

  /** Throws a ParameterException if the options can't be combined. */
  public void check() {
    if (recovery == Recovery.EVICT && (maxRestarts.isPresent() || restartWindow.isPresent())) {
      throw new ParameterException(
          command.commandLine(),
          "--max-restarts and --restart-window require --recovery respawn or restart-all");
    }
  }

  /**
   * Adds the recovery to a specification.
   *
   * @param settings returns the settings {@code mesh.client}, if they are needed
   */
  public WorldSpec addTo(WorldSpec spec, Supplier<Settings> settings) {
    if (recovery == Recovery.EVICT) {
      return spec;
    }
    Settings client = settings.get();
    int max = maxRestarts.orElse(client.integer("max-restarts", 1, Integer.MAX_VALUE));
    Duration window = restartWindow.orElse(client.positiveDuration("restart-window"));
    return recovery == Recovery.RESPAWN
        ? spec.withRespawn(max, window)
        : spec.withRestartAll(max, window);
  }
}
