package io.rankmesh.internal.view;

import io.rankmesh.admin.FinishedWorld;
import io.rankmesh.admin.HostInfo;
import io.rankmesh.admin.SystemSnapshot;
import io.rankmesh.admin.WorldSnapshot;
import io.rankmesh.internal.error.MeshCommands;
import io.rankmesh.topology.WorldId;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The command lines that apply to a world in its current state, by name. The client replaces the
 * placeholders {@code {rank}} and {@code {host}}.
 *
 * @param finished newest first
 */
public record SuggestedCommands(
    MeshCommands commands, SystemSnapshot system, List<FinishedWorld> finished) {

  /** Returns the commands for the whole mesh. */
  public Map<String, String> ofMesh() {
    return Map.of("top", commands.line("top"));
  }

  /** Returns the commands for a world that exists. */
  public Map<String, String> of(WorldSnapshot world) {
    WorldId name = world.world();
    Map<String, String> lines = new LinkedHashMap<>();
    lines.put("show", commands.line("world show", name));
    addLogs(name, lines);
    lines.put("stop", commands.line("world stop", name));
    if (world.status().isOver() || !world.shape().isKnown()) {
      return lines;
    }
    lines.put("stacks", commands.line("stacks", name));
    lines.put("rankStacks", commands.line("stacks", rank(name)));
    lines.put("restart", commands.line("rank restart", rank(name)));
    if (hasSpareHost(world)) {
      lines.put("move", commands.line("rank move", rank(name)));
      if (world.restartsLostRanks()) {
        lines.put("drain", commands.line("host drain", "{host}"));
      }
    }
    return lines;
  }

  /**
   * Returns the commands for a finished world. Hosts keep output only for the newest world of a
   * name.
   */
  public Map<String, String> of(FinishedWorld world) {
    WorldId name = world.world();
    Map<String, String> lines = new LinkedHashMap<>();
    lines.put("show", commands.line("world show", name, "--id", world.id()));
    boolean isNewest =
        system.worlds().stream().noneMatch(existing -> existing.world().equals(name))
            && finished.stream()
                .filter(other -> other.world().equals(name))
                .limit(1)
                .allMatch(newest -> newest.id().equals(world.id()));
    if (isNewest) {
      addLogs(name, lines);
    }
    return lines;
  }

  private void addLogs(WorldId world, Map<String, String> lines) {
    lines.put("logs", commands.line("logs", world));
    lines.put("rankLogs", commands.line("logs", rank(world)));
  }

  private static String rank(WorldId world) {
    return world + "[{rank}]";
  }

  /**
   * Returns whether the world's ranks could move: some host is neither draining nor used by this
   * world.
   */
  private boolean hasSpareHost(WorldSnapshot world) {
    Set<String> unusable = new HashSet<>(system.drainingHosts());
    world.hosts().forEach(host -> unusable.add(host.node()));
    Stream<String> used =
        system.worlds().stream().flatMap(any -> any.hosts().stream()).map(HostInfo::node);
    return Stream.concat(system.idleHosts().stream(), used)
        .anyMatch(node -> !unusable.contains(node));
  }
}
