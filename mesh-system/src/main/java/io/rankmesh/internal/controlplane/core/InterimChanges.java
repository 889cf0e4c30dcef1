package io.rankmesh.internal.controlplane.core;

import io.rankmesh.admin.ProcHealth;
import io.rankmesh.admin.SnapshotFilter;
import io.rankmesh.admin.WorldSnapshot;
import io.rankmesh.protocol.Refusal;
import io.rankmesh.protocol.system.Change;
import io.rankmesh.protocol.system.ChangeReply;
import io.rankmesh.protocol.system.DrainReply;
import io.rankmesh.protocol.system.Generation;
import io.rankmesh.protocol.system.Progress;
import io.rankmesh.protocol.system.ResizeReply;
import io.rankmesh.protocol.system.RestartReply;
import io.rankmesh.protocol.system.SystemMessage.DrainHost.Step;
import io.rankmesh.protocol.system.SystemMessage.RestartRanks.Move;
import io.rankmesh.topology.Dimension;
import io.rankmesh.topology.RankSet;
import io.rankmesh.topology.Shape;
import io.rankmesh.topology.WorldId;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/** Maps changes to the separate operations, until the reconciler replaces them. Stores nothing. */
final class InterimChanges {
  private final Worlds worlds;
  private final Map<String, ChangeReply> replies = new HashMap<>();
  private final Map<Generation, Supplier<Progress>> changes = new HashMap<>();

  InterimChanges(Worlds worlds) {
    this.worlds = worlds;
  }

  ChangeReply apply(String id, Change change, Instant now) {
    return replies.computeIfAbsent(id, first -> apply(change, now));
  }

  Progress progress(Generation generation) {
    return changes.getOrDefault(generation, () -> new Progress.Failed("unknown change")).get();
  }

  private ChangeReply apply(Change change, Instant now) {
    if (change instanceof Change.Restart one) {
      return restart(one.world(), one.ranks(), Optional.empty(), now);
    } else if (change instanceof Change.Move one) {
      return restart(one.world(), one.ranks(), Optional.of(new Move(one.node())), now);
    } else if (change instanceof Change.Resize one) {
      return resize(one, now);
    } else if (change instanceof Change.Drain one) {
      return drain(one.node(), one.isForced() ? Step.FORCE : Step.BEGIN, now);
    }
    return drain(((Change.CancelDrain) change).node(), Step.CANCEL, now);
  }

  private ChangeReply accept(WorldId world, Supplier<Progress> progress) {
    Generation generation = new Generation(world, changes.size());
    changes.put(generation, progress);
    return new ChangeReply.Accepted(generation);
  }

  private Optional<WorldSnapshot> find(WorldId world) {
    return worlds.snapshot(SnapshotFilter.world(world)).stream().findFirst();
  }

  private static ChangeReply refuse(WorldId world, String reason, String next) {
    return new ChangeReply.Refused(new Refusal("world " + world, reason, next));
  }

  private ChangeReply restart(WorldId id, RankSet some, Optional<Move> move, Instant now) {
    Optional<WorldSnapshot> before = find(id).filter(world -> world.shape().isKnown());
    if (before.isEmpty()) {
      return refuse(id, "there is no such world", "create it first");
    }
    long newest =
        before.get().procs().stream().mapToLong(p -> p.incarnation().start()).max().orElse(0);
    RankSet chosen = some.isEmpty() ? RankSet.range(0, before.get().shape().size()) : some;
    RestartReply reply = worlds.restart(id, chosen, newest, move, now);
    if (reply instanceof RestartReply.Refused refused) {
      return new ChangeReply.Refused(refused.refusal());
    }
    RankSet ranks = ((RestartReply.Restarting) reply).ranks();
    return accept(
        id,
        () -> {
          Optional<WorldSnapshot> world = find(id).filter(its -> !its.status().isOver());
          if (world.isEmpty()) {
            return new Progress.Failed(
                "world " + id + ": it was stopped before its ranks had restarted");
          }
          long done =
              world.get().procs().stream()
                  .filter(
                      p ->
                          ranks.contains(p.proc().rank().value())
                              && p.incarnation().start() > newest)
                  .filter(p -> !(p.health() instanceof ProcHealth.Restarting))
                  .count();
          return done == ranks.size()
              ? new Progress.Reached(ranks)
              : new Progress.Pending(List.of(done + " ranks have restarted"));
        });
  }

  private ChangeReply resize(Change.Resize resize, Instant now) {
    WorldId id = resize.world();
    Shape before = find(id).map(WorldSnapshot::shape).orElse(Shape.unknown());
    if (!before.isKnown()) {
      return refuse(id, "it has not been created yet", "create it first");
    }
    List<String> names = before.dimensions().stream().map(Dimension::name).toList();
    if (!names.get(0).equals(resize.dimension())) {
      return refuse(
          id,
          names.contains(resize.dimension())
              ? "resizing " + resize.dimension() + " would renumber its ranks"
              : "it has no dimension " + resize.dimension(),
          "only the outermost dimension of "
              + before
              + " can be resized, which is "
              + names.get(0));
    }
    int old = before.dimensions().get(0).size();
    if (old == resize.size()) {
      return refuse(id, "it already has the shape " + before, "choose a different size");
    }
    if (worlds.resize(id, before, resize.size(), now) instanceof ResizeReply.Refused refused) {
      return new ChangeReply.Refused(refused.refusal());
    }
    Shape after = before.withOutermostSize(resize.size());
    return accept(
        id,
        () -> {
          ResizeReply reply = worlds.resize(id, after, resize.size(), now);
          if (reply instanceof ResizeReply.Refused refused) {
            return new Progress.Failed(refused.refusal().toString());
          }
          ResizeReply.Resized resized = (ResizeReply.Resized) reply;
          if (!resized.failures().isEmpty()) {
            worlds.resize(id, after, Math.min(old, resize.size()), now);
            return new Progress.Failed(
                "world "
                    + id
                    + ": the new ranks did not start, and it keeps the shape "
                    + before
                    + "; "
                    + resized.failures());
          }
          return resized.remaining().isEmpty()
              ? new Progress.Reached(RankSet.range(before.size(), after.size()))
              : new Progress.Pending(resized.remaining());
        });
  }

  private ChangeReply drain(String node, Step step, Instant now) {
    if (worlds.drain(node, step, now) instanceof DrainReply.Refused refused) {
      return new ChangeReply.Refused(refused.refusal());
    }
    return accept(
        WorldId.SYSTEM,
        () -> {
          DrainReply reply = worlds.drain(node, Step.OBSERVE, now);
          if (reply instanceof DrainReply.Draining draining) {
            return new Progress.Pending(draining.remaining());
          }
          return step != Step.CANCEL && reply.equals(new DrainReply.NotDraining(true))
              ? new Progress.Failed("host on " + node + ": its drain was cancelled")
              : new Progress.Reached(RankSet.none());
        });
  }
}
