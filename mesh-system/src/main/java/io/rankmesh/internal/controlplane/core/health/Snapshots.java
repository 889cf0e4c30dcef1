package io.rankmesh.internal.controlplane.core.health;

import io.rankmesh.admin.Environment;
import io.rankmesh.admin.FailedActor;
import io.rankmesh.admin.HostInfo;
import io.rankmesh.admin.PendingRanks;
import io.rankmesh.admin.ProcHealth;
import io.rankmesh.admin.ProcInfo;
import io.rankmesh.admin.SnapshotFilter;
import io.rankmesh.admin.WorldSnapshot;
import io.rankmesh.internal.controlplane.core.state.JoinRequest;
import io.rankmesh.internal.controlplane.core.state.MeshState;
import io.rankmesh.internal.controlplane.core.state.ProcSlot;
import io.rankmesh.internal.controlplane.core.state.RankState;
import io.rankmesh.internal.controlplane.core.state.WorldState;
import io.rankmesh.internal.protocol.HostNode;
import io.rankmesh.internal.protocol.PendingRuns;
import io.rankmesh.internal.settings.Settings;
import io.rankmesh.protocol.system.ProcSupervisionState;
import io.rankmesh.protocol.system.WorldRequest;
import io.rankmesh.service.ServiceNode;
import io.rankmesh.topology.HostId;
import io.rankmesh.topology.Labels;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

/** Creates snapshots of the worlds for users and tools. */
public record Snapshots(MeshState state) {
  public List<WorldSnapshot> matching(SnapshotFilter filter) {
    return state.worlds().stream()
        .filter(world -> filter.matchesWorld(world.id(), world.uid(), world.labels()))
        .map(world -> snapshot(world, filter))
        .toList();
  }

  public WorldSnapshot of(WorldState world) {
    return snapshot(world, SnapshotFilter.all());
  }

  /** Returns the hosts of a world, at a cost that does not depend on their ranks. */
  public static List<HostInfo> hosts(WorldState world) {
    return world.hosts().byRank().entrySet().stream()
        .map(host ->
            new HostInfo(
                HostId.of(world.id(), host.getKey()),
                host.getValue().node(),
                world.ranks().ranksOn(host.getKey())))
        .toList();
  }

  private WorldSnapshot snapshot(WorldState world, SnapshotFilter filter) {
    List<ProcInfo> procs = new ArrayList<>();
    PendingRuns pending = new PendingRuns(world.id(), world.replicas());
    for (ProcSlot slot : world.ranks().all()) {
      pending.add(
          slot.rank(), slot.listed().isPresent() ? Optional.empty() : Optional.of(pending(slot)));
      if (slot.listed().isPresent()) {
        procs.add(joined(world, slot, List.of()));
      }
    }
    procs.removeIf(proc -> !filter.matchesProc(proc.labels()));
    WorldSnapshot summary = summary(world, world.workload().nodes());
    List<PendingRanks> runs =
        world.shape().isKnown() ? pending.upTo(world.shape().size()) : List.of();
    return summary.with(hosts(world), procs, runs).with(summary.problems());
  }

  /** Returns the world without its hosts and ranks. */
  WorldSnapshot summary(WorldState world) {
    return summary(world, List.of());
  }

  private WorldSnapshot summary(WorldState world, List<ServiceNode> nodes) {
    return new WorldSnapshot(
        world.id(),
        world.uid(),
        world.shape(),
        world.status(),
        world.labels(),
        List.of(),
        nodes,
        List.of(),
        List.of(),
        Causes.of(state, world),
        world.respawns(),
        state.gracePeriod(world),
        world.request().map(request -> inputs(request.environment())).orElse(Map.of()),
        world.isStopping(),
        world.replicas());
  }

  /**
   * Returns the digests of a world's files, jars, variables and system properties. Other JVM
   * options are left out, so that a job can resume with a larger heap.
   */
  private static Map<String, String> inputs(Environment environment) {
    Map<String, String> inputs = new HashMap<>();
    environment.files().forEach(file -> inputs.put("file " + file.name(), file.sha256()));
    if (environment instanceof Environment.Jvm jvm) {
      jvm.classPath()
          .forEach(code -> inputs.merge("shipped " + code.name(), code.sha256(), String::concat));
      jvm.variables().forEach((name, value) -> inputs.put("variable " + name, digest(name, value)));
      jvm.options().stream()
          .filter(option -> option.startsWith("-D"))
          .map(option -> (option + "=").split("=", 2))
          .forEach(option -> inputs.put("option " + option[0], digest(option[0], option[1])));
    }
    return inputs;
  }

  /**
   * Returns the digest of a variable or property. The value of a secret is left out, because it
   * could be guessed from the digest, and may be rotated.
   */
  private static String digest(String name, String value) {
    String text = Settings.isSecret(name) ? name : name + "=" + value;
    return UUID.nameUUIDFromBytes(text.getBytes(StandardCharsets.UTF_8)).toString();
  }

  /**
   * Describes a rank that has joined.
   *
   * @param news failures to list in full, in addition to the latest ones
   */
  ProcInfo joined(WorldState world, ProcSlot slot, List<FailedActor> news) {
    JoinRequest proc = slot.joined().orElseThrow();
    Optional<ProcSupervisionState> known = state.ledger().state(proc.proc());
    // A proc that is stopping may leave the cluster before its host reports the exit.
    ProcHealth health =
        known
            .map(ProcSupervisionState::health)
            .filter(now -> !(now.hasEnded() && slot.state() instanceof RankState.Stopping))
            .orElseGet(ProcHealth.Alive::new);
    List<FailedActor> failed = new ArrayList<>(known.map(Causes::lastFailures).orElse(List.of()));
    failed.removeIf(old -> news.stream().anyMatch(one -> one.actor().equals(old.actor())));
    failed.addAll(news);
    return new ProcInfo(
        proc.proc(),
        proc.incarnation(),
        proc.node(),
        proc.pid(),
        proc.address(),
        world.request().map(WorldRequest::procLabels).orElse(Labels.none()).and(proc.labels()),
        slot.state().isStoppedWithWorld() ? new ProcHealth.Stopped() : health,
        world.workload().restartsMembers()
            ? world.workload().failure(slot).map(Object::toString)
            : known.flatMap(Causes::failure),
        failed,
        slot.lostIncarnation(),
        slot.host().map(HostNode::node).filter(node -> !node.equals(proc.node())),
        world.isConverging() && world.workload().isLoading(slot));
  }

  /** Describes a rank that has not joined. */
  static PendingRanks pending(ProcSlot slot) {
    Optional<ProcHealth> end =
        slot.state() instanceof RankState.Ended ended
            ? Optional.of(ended.health())
            : Optional.empty();
    long endedIncarnation = slot.hasProcess() ? ProcSlot.NEVER : slot.incarnation();
    return new PendingRanks(
        slot.proc(), 1, slot.state().doing(), end, slot.lostIncarnation(), endedIncarnation);
  }
}
