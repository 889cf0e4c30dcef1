package io.rankmesh.admin;

import akka.annotation.ApiMayChange;
import akka.annotation.InternalApi;
import com.fasterxml.jackson.annotation.JsonTypeName;
import io.rankmesh.internal.error.MeshCommands;
import io.rankmesh.internal.settings.Addresses;
import io.rankmesh.service.WaitReason;
import io.rankmesh.topology.ProcId;
import io.rankmesh.topology.RankSet;
import io.rankmesh.topology.WorldId;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Why a world is waiting, is not LIVE or has ended, other than a {@link RankFailure}. */
@ApiMayChange
@JsonTypeName("world-cause")
public sealed interface WorldCause {

  /**
   * A rank is not restarted any more.
   *
   * @param reasons the distinct reasons of its deaths
   */
  @JsonTypeName("world-cause.rank-restart-limit")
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
  @JsonTypeName("world-cause.world-restart-limit")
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
   * @param death how its previous incarnation has died, if it has
   * @param activity its phase, such as {@code waiting for a host}
   */
  @JsonTypeName("world-cause.not-joined")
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

  /**
   * The world waits for hosts that do not respond.
   *
   * @param nodes the nodes of the first of these hosts
   * @param count the number of all these hosts
   * @param limit the silence after which a standalone mesh counts the ranks of a host as lost
   * @param longestLimit that time if the hosts may have extended their leases
   */
  @JsonTypeName("world-cause.silent-hosts")
  record SilentHosts(List<String> nodes, int count, Duration limit, Duration longestLimit)
      implements WorldCause {
    public SilentHosts {
      nodes = List.copyOf(nodes);
    }

    /**
     * Returns which hosts are silent, how long the mesh waits, and how to end the wait.
     *
     * @hidden
     */
    @InternalApi
    public String describe(MeshCommands commands) {
      List<String> addresses = nodes.stream().map(Addresses::hostAndPort).toList();
      String more = count > nodes.size() ? " and " + (count - nodes.size()) + " more" : "";
      return ("%s not respond; an embedded mesh waits for the application's split brain resolver."
              + " A standalone mesh gives up after about %s of silence, or %s if most hosts or the"
              + " control plane were lost, or the mesh was restored."
              + " If %s stopped for good, end the wait with `%s`")
          .formatted(
              (count == 1 ? "host %s does" : "hosts %s do")
                  .formatted(String.join(", ", addresses) + more),
              text(limit),
              text(longestLimit),
              count == 1 ? "the host has" : "the hosts have",
              commands.line("down", addresses.toArray()));
    }

    private static String text(Duration time) {
      return time.toMinutes() < 5
          ? time.toSeconds() + " s"
          : time.plusSeconds(30).toMinutes() + " min";
    }

    @Override
    public String toString() {
      return describe(MeshCommands.DEFAULTS) + " and your connection options, such as --seed";
    }
  }

  /**
   * A host that can't start processes, reported while the world lacks a host.
   *
   * @param error why it can't start processes, with the remedy
   */
  @JsonTypeName("world-cause.broken-host")
  record BrokenHost(String node, String error) implements WorldCause {
    @Override
    public String toString() {
      return "host " + Addresses.hostAndPort(node) + " gets no ranks: " + error;
    }
  }

  /**
   * A host is loading ranks of a service.
   *
   * @param isAhead whether their members still run on other hosts meanwhile
   */
  @JsonTypeName("world-cause.loading")
  record Loading(String node, RankSet ranks, boolean isAhead) implements WorldCause {
    @Override
    public String toString() {
      return (isAhead
              ? "host %s is preparing to take over ranks [%s]"
              : "host %s is loading ranks [%s]")
          .formatted(Addresses.hostAndPort(node), ranks);
    }
  }

  /**
   * Ranks of a service should move or restart, but have to wait. Their members keep running.
   *
   * @param node the node that they wait for, if the reason concerns one
   */
  @JsonTypeName("world-cause.move-delayed")
  record MoveDelayed(RankSet ranks, WaitReason reason, Optional<String> node)
      implements WorldCause {

    /**
     * Returns the reason in words.
     *
     * @hidden
     */
    @InternalApi
    public String explanation() {
      return reason.explanation(node);
    }

    @Override
    public String toString() {
      return "ranks [%s] wait to move or restart, because %s".formatted(ranks, explanation());
    }
  }

  /**
   * Ranks of a service have no member, because no host may take them.
   *
   * @param isTemporary whether they will get a place without any change of the cluster, so that
   *     requests wait for them. Otherwise requests fail at once.
   */
  @JsonTypeName("world-cause.unplaced")
  record Unplaced(RankSet ranks, WaitReason reason, boolean isTemporary) implements WorldCause {
    @Override
    public String toString() {
      return "ranks [%s] have no place, because %s"
          .formatted(ranks, reason.explanation(Optional.empty()));
    }
  }

  /** A host has failed to prepare or start ranks of a service. They may be serving elsewhere. */
  @JsonTypeName("world-cause.cannot-start")
  record CannotStart(String node, RankSet ranks, String error) implements WorldCause {
    @Override
    public String toString() {
      return "host %s could not start ranks [%s]: %s; its log has the details. The mesh keeps trying, and a restart of that node ends its backoff"
          .formatted(Addresses.hostAndPort(node), ranks, error);
    }
  }

  /**
   * The member of a service ignores an interrupt. Its rank can't start again, because it would then
   * run twice.
   *
   * @param activity the handler in which the member is blocked
   */
  @JsonTypeName("world-cause.cannot-stop")
  record CannotStop(String node, ProcId proc, String activity) implements WorldCause {
    @Override
    public String toString() {
      return "host %s can't stop %s, whose member ignores an interrupt (%s); the rank starts again when that code returns, or when you have restarted the JVM of that node"
          .formatted(Addresses.hostAndPort(node), proc, activity);
    }
  }

  /**
   * For longer than {@code mesh.proc.hang-timeout}, the member of a service has been in one call of
   * a handler, or has let its asks time out and answered none. It keeps running, and serves again
   * if the call returns, or if it answers an ask.
   *
   * @param activity that call or those asks, as they were when the timeout expired
   */
  @JsonTypeName("world-cause.member-hangs")
  record MemberHangs(String node, ProcId proc, String activity) implements WorldCause {
    @Override
    public String toString() {
      return "the member of %s on host %s seems to hang (%s); restart that rank, or raise mesh.proc.hang-timeout if this is normal"
          .formatted(proc, Addresses.hostAndPort(node), activity);
    }
  }

  /** A placeholder for the causes that were omitted from a long list. */
  @JsonTypeName("world-cause.omitted")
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
  @JsonTypeName("world-cause.creator-lost")
  record CreatorLost(String node, String how) implements WorldCause {
    @Override
    public String toString() {
      return "its creator at " + node + " " + how;
    }
  }

  /**
   * A client has reported that its job or its driver has failed.
   *
   * @param message the error message, truncated to its first line and to 1,000 characters
   */
  @JsonTypeName("world-cause.job-failed")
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

  /**
   * A cause that a node with a newer Rankmesh has reported, and that this version does not know.
   */
  @JsonTypeName("world-cause.unrecognized")
  record Unrecognized() implements WorldCause {
    @Override
    public String toString() {
      return "there is a cause that only a newer Rankmesh can show";
    }
  }
}
