package io.rankmesh.chaos.lab;

import io.rankmesh.chaos.fact.Fact;
import io.rankmesh.chaos.fact.Fact.Milestone;
import io.rankmesh.chaos.fact.FactLog;
import io.rankmesh.chaos.schedule.Machine;
import io.rankmesh.chaos.workload.PlantedFault;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The nodes of all machines. An ended node is restarted, as a service manager does. Not
 * thread-safe.
 */
public final class Fleet {
  private static final long REST_MS = 3_000;

  private final Netlab netlab;
  private final Programs programs;
  private final RunProcesses marked;
  private final Path run;
  private final PlantedFault plant;
  private final FactLog log;
  private final Timeline timeline;
  private final List<Machine> systems;
  private final Map<Machine, NodeProcess> nodes = new EnumMap<>(Machine.class);
  private final Map<Machine, Long> exitedAt = new EnumMap<>(Machine.class);
  private final Map<Machine, Integer> lives = new EnumMap<>(Machine.class);
  private final Set<Machine> held = EnumSet.noneOf(Machine.class);
  private boolean hadControlPlane;

  Fleet(
      Netlab netlab,
      Programs programs,
      RunProcesses marked,
      Path run,
      PlantedFault plant,
      FactLog log,
      Timeline timeline,
      List<Machine> systems) {
    this.netlab = netlab;
    this.programs = programs;
    this.marked = marked;
    this.run = run;
    this.plant = plant;
    this.log = log;
    this.timeline = timeline;
    this.systems = systems;
  }

  public void start(Machine machine) {
    int life = lives.merge(machine, 1, Integer::sum);
    Map<String, String> environment = new HashMap<>(NodeProcess.environment(run, plant));
    marked.mark(environment);
    List<String> command = netlab.on(machine.toString());
    command.addAll(programs.command(machine));
    Path output = run.resolve("nodes").resolve(machine + "-" + life + ".log");
    nodes.put(machine, NodeProcess.start(command, environment, output));
    exitedAt.remove(machine);
  }

  /** Returns whether the node is a member of the cluster, according to its last known state. */
  public boolean isUp(Machine machine) {
    return nodes.containsKey(machine) && nodes.get(machine).isUp();
  }

  long pidOf(Machine machine) {
    return nodes.get(machine).pid();
  }

  boolean isAlive(Machine machine) {
    return nodes.get(machine).isAlive();
  }

  /** Stops restarting the node of this machine. */
  void hold(Machine machine) {
    held.add(machine);
  }

  void release(Machine machine) {
    held.remove(machine);
  }

  /** Restarts ended nodes after a moment. Must be called repeatedly. */
  public void tend() {
    watchControlPlane();
    for (Map.Entry<Machine, NodeProcess> node : nodes.entrySet()) {
      if (!node.getValue().isAlive()) {
        tendEnded(node.getKey(), node.getValue());
      }
    }
  }

  private void watchControlPlane() {
    boolean hasControlPlane = systems.stream().anyMatch(this::isUp);
    if (hadControlPlane && !hasControlPlane && systems.size() > 1 && !held.containsAll(systems)) {
      String text = "no control plane node is up";
      timeline.say("  " + text);
      log.add(new Fact.Reached(Milestone.CONTROL_PLANE_LOST, text));
    }
    hadControlPlane = hasControlPlane;
  }

  private void tendEnded(Machine machine, NodeProcess node) {
    long now = System.currentTimeMillis();
    if (exitedAt.putIfAbsent(machine, now) == null) {
      timeline.say("  " + machine + " exited: " + node.end());
      if (!held.contains(machine)) {
        log.add(new Fact.Exited(machine.toString(), node.end()));
      }
    }
    if (!held.contains(machine) && now - exitedAt.get(machine) > REST_MS) {
      start(machine);
      timeline.say("  " + machine + " restarted");
    }
  }

  /** Returns whether all nodes have ended. */
  public boolean isOver() {
    return nodes.values().stream().noneMatch(NodeProcess::isAlive);
  }

  /** Kills the remaining nodes. */
  public void kill() {
    nodes.values().forEach(NodeProcess::kill);
  }
}
