package io.rankmesh.admin;

import io.rankmesh.topology.ProcId;
import io.rankmesh.topology.WorldId;
import java.util.List;
import java.util.Optional;

/** Why a world is not LIVE or has ended, other than a {@link RankFailure}. */
public sealed interface WorldCause {

  /**
   * A rank is not restarted any more.
   *
   * @param reasons the distinct reasons of its deaths
   */
  record RankRestartLimit(ProcId proc, int deaths, List<String> reasons) implements WorldCause {
    @Override
    public String toString() {
      return "proc %s has exceeded its restart limit: it died %s times: %s"
          .formatted(proc, deaths, String.join("; ", reasons));
    }
  }

  /**
   * The ranks of a world that restart together are not restarted any more.
   *
   * @param reasons the distinct reasons of the restarts
   */
  record WorldRestartLimit(WorldId world, List<String> reasons) implements WorldCause {
    @Override
    public String toString() {
      return "world %s has exceeded its restart limit: %s"
          .formatted(world, String.join("; ", reasons));
    }
  }

  /**
   * A rank that is being restarted has not joined.
   *
   * @param death how its previous start has died, if it has
   * @param activity its phase, such as {@code waiting for a host}
   */
  record NotJoined(ProcId proc, boolean wasStarted, Optional<String> death, String activity)
      implements WorldCause {
    @Override
    public String toString() {
      return "proc %s has not %s%s: %s"
          .formatted(
              proc,
              wasStarted ? "rejoined" : "joined yet",
              death.map(" since it "::concat).orElse(""),
              activity);
    }
  }

  /** Stands for further causes in a list that would be too long. */
  record Omitted(int count) implements WorldCause {
    @Override
    public String toString() {
      return "and " + count + " more";
    }
  }

  /**
   * The world stops with its creator, which is gone.
   *
   * @param how how the creator was lost, such as {@code has terminated}
   */
  record CreatorLost(String node, String how) implements WorldCause {
    @Override
    public String toString() {
      return "its creator at " + node + " " + how;
    }
  }

  /**
   * A client has reported that its job or its driver has failed.
   *
   * @param message cut to the start of its first line
   */
  record JobFailed(String message) implements WorldCause {
    private static final int MAX_LENGTH = 1000;

    public JobFailed {
      String first = message.lines().findFirst().orElse("");
      message = first.substring(0, Math.min(first.length(), MAX_LENGTH));
    }

    @Override
    public String toString() {
      return message;
    }
  }
}
