package io.rankmesh.chaos.lab;

import io.rankmesh.chaos.fact.Fact;
import io.rankmesh.chaos.fact.FactLog;
import io.rankmesh.chaos.schedule.Fault;
import io.rankmesh.chaos.schedule.Machine;
import io.rankmesh.chaos.workload.Order;
import io.rankmesh.chaos.workload.Worlds;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Starts and ends faults. */
public final class FaultInjector {
  private final Netlab netlab;
  private final Fleet fleet;
  private final RunProcesses marked;
  private final Disks disks;
  private final Path run;
  private final FactLog log;
  private final Map<Fault, Long> stopped = new HashMap<>();
  private final Set<Machine> paused = EnumSet.noneOf(Machine.class);

  FaultInjector(
      Netlab netlab, Fleet fleet, RunProcesses marked, Disks disks, Path run, FactLog log) {
    this.netlab = netlab;
    this.fleet = fleet;
    this.marked = marked;
    this.disks = disks;
    this.run = run;
    this.log = log;
  }

  /**
   * Starts the fault.
   *
   * @return details in addition to the name of the fault
   */
  public String begin(Fault fault) {
    if (fault instanceof Fault.KillProc kill) {
      return toProc(kill.rank(), pid -> signal("KILL", pid));
    }
    if (fault instanceof Fault.PauseProc pause) {
      return toProc(pause.rank(), pid -> stop(fault, pid));
    }
    if (fault instanceof Fault.KillNode kill) {
      fleet.hold(kill.machine());
      return toNode(kill.machine(), pid -> signal("KILL", pid));
    }
    if (fault instanceof Fault.Outage outage) {
      return outage.machines().stream()
          .map(machine -> begin(new Fault.KillNode(machine)))
          .collect(Collectors.joining(", "));
    }
    if (fault instanceof Fault.RestartNode restart) {
      fleet.hold(restart.machine());
      return toNode(restart.machine(), pid -> signal("TERM", pid));
    }
    if (fault instanceof Fault.PauseNode pause) {
      return toNode(pause.machine(), pid -> stop(fault, pid));
    }
    if (fault instanceof Fault.Crash crash) {
      fleet.hold(crash.machine());
      netlab.run("crash", crash.machine().toString());
    } else if (fault instanceof Fault.PauseMachine pause) {
      netlab.run("pause", pause.machine().toString());
      paused.add(pause.machine());
    } else if (fault instanceof Fault.PauseAll) {
      signal("STOP", allProcesses());
      paused.addAll(fault.hurts());
    } else if (fault instanceof Fault.Blackout) {
      netlab.run("isolate", fault.hurts().stream().map(Machine::toString).toArray(String[]::new));
    } else if (fault instanceof Fault.BrokenLink link) {
      netlab.run("split", link.one() + "|" + link.other());
    } else if (fault instanceof Fault.Split split) {
      netlab.run("split", names(split.hurts()) + "|" + names(others(split)));
    } else if (fault instanceof Fault.Firewall firewall) {
      reject(firewall);
    } else if (fault instanceof Fault.OneWay cut) {
      netlab.run("oneway", cut.from().toString(), cut.to().toString());
    } else if (fault instanceof Fault.Loss loss) {
      netlab.run("loss", loss.machine().toString(), Integer.toString(loss.percent()));
    } else if (fault instanceof Fault.Delay delay) {
      netlab.run("delay", delay.machine().toString(), Integer.toString(delay.millis()));
    } else if (fault instanceof Fault.Unplug unplug) {
      netlab.run("unplug", unplug.machine().toString());
    } else if (fault instanceof Fault.FullDisk) {
      fault.hurts().forEach(disks::fill);
    } else if (fault instanceof Fault.LargeRecords) {
      Order.CREATE_LARGE_WORLDS.give(run);
    } else if (fault instanceof Fault.LostCheckpoints) {
      Order.LOSE_CHECKPOINTS.give(run);
    } else if (fault instanceof Fault.ResetJob) {
      return "on " + Machine.of(Machine.Role.HOST).stream().filter(this::resetJob).toList();
    }
    return "";
  }

  /** Ends the fault. Has no effect if the fault has already ended by itself. */
  public void end(Fault fault) {
    // A paused machine runs no process. A rank that ran there without its guard would keep running.
    Optional.ofNullable(stopped.remove(fault))
        .filter(pid -> paused.stream().flatMap(this::processesOf).noneMatch(pid::equals))
        .ifPresent(pid ->
            resume(
                fault instanceof Fault.PauseNode ? List.of(pid) : List.of(),
                () -> signal("CONT", pid)));
    if (fault instanceof Fault.PauseMachine pause) {
      resume(pause.machine());
    } else if (fault instanceof Fault.PauseAll) {
      paused.clear();
      List<Long> all = allProcesses();
      resume(all, () -> signal("CONT", all));
    } else if (fault instanceof Fault.Blackout) {
      netlab.run("heal");
    } else if (fault instanceof Fault.BrokenLink link) {
      netlab.run("heal", link.one().toString(), link.other().toString());
    } else if (fault instanceof Fault.OneWay cut) {
      netlab.run("heal", cut.from().toString(), cut.to().toString());
    } else if (fault instanceof Fault.FullDisk) {
      fault.hurts().forEach(disks::free);
    } else if (!(fault instanceof Fault.PauseNode)) {
      fault.hurts().forEach(machine -> netlab.run("heal", machine.toString()));
    }
    fault.hurts().forEach(fleet::release);
  }

  /** Ends all faults of the network in one step. */
  public void healNetwork() {
    netlab.run("heal");
  }

  /** Ends all faults. */
  public void endAll() {
    Set.copyOf(stopped.keySet()).forEach(this::end);
    netlab.run("heal");
    for (Machine machine : Machine.values()) {
      netlab.run("resume", machine.toString());
      fleet.release(machine);
    }
  }

  /** The job's ranks run in the JVMs of the nodes. Returns whether this one had a connection. */
  private boolean resetJob(Machine host) {
    String script =
        """
        port=$(ss -Hltnp | awk -v pid="pid=$1," -v node=":$2$" \\
          'index($0, pid) && $4 !~ node { sub(/.*:/, "", $4); print $4; exit }')
        [ -n "$port" ] || exit 0
        for i in $(seq 10); do ss -HtK state established "sport = :$port"; sleep 0.02; done
        """;
    String pid = Long.toString(fleet.pidOf(host));
    return !netlab.exec(host.toString(), "sh", "-c", script, "sh", pid, Programs.PORT).isBlank();
  }

  private void reject(Fault.Firewall firewall) {
    String outbound = names(firewall.hurts()) + "|" + names(others(firewall));
    String inbound = names(others(firewall)) + "|" + names(firewall.hurts());
    String reply = firewall.reply().name().toLowerCase(Locale.ROOT);
    switch (firewall.rejected()) {
      case ALL_PACKETS -> netlab.run("reject", outbound, reply, "both");
      case INBOUND_PACKETS -> netlab.run("reject", inbound, reply, "oneway");
      case OUTBOUND_PACKETS -> netlab.run("reject", outbound, reply, "oneway");
      case INBOUND_CONNECTIONS -> netlab.run("reject", inbound, reply, "new");
      case OUTBOUND_CONNECTIONS -> netlab.run("reject", outbound, reply, "new");
    }
  }

  private void resume(Machine machine) {
    paused.remove(machine);
    resume(processesOf(machine).toList(), () -> netlab.run("resume", machine.toString()));
  }

  /** Sends the signal, and records it for the processes that no guard could kill in their pause. */
  private void resume(List<Long> unguarded, Runnable signal) {
    long start = System.nanoTime();
    signal.run();
    unguarded.forEach(pid -> log.add(new Fact.Resumed(pid, System.nanoTime() - start)));
  }

  private Stream<Long> processesOf(Machine machine) {
    return marked.members().stream()
        .filter(member -> machine.toString().equals(member.environment().get("NETLAB_HOST")))
        .map(RunProcesses.Member::pid);
  }

  private List<Long> allProcesses() {
    return marked.members().stream().map(RunProcesses.Member::pid).toList();
  }

  private interface Deed {
    void to(long pid);
  }

  private String toProc(int rank, Deed deed) {
    Optional<RunProcesses.Member> process = marked.find(Worlds.RING.proc(rank));
    process.ifPresent(member -> deed.to(member.pid()));
    return process.map(member -> "process " + member.pid()).orElse("it has none now");
  }

  private String toNode(Machine machine, Deed deed) {
    if (!fleet.isAlive(machine)) {
      return "it is down anyway";
    }
    deed.to(fleet.pidOf(machine));
    return "process " + fleet.pidOf(machine);
  }

  private void stop(Fault fault, long pid) {
    signal("STOP", pid);
    stopped.put(fault, pid);
  }

  private void signal(String name, long pid) {
    if (marked.isOne(pid)) {
      signal(name, List.of(pid));
    }
  }

  private static void signal(String name, List<Long> pids) {
    List<String> command = new ArrayList<>(Netlab.URGENT);
    command.addAll(List.of("kill", "-s", name, "--"));
    pids.forEach(pid -> command.add(pid.toString()));
    try {
      new ProcessBuilder(command).start().onExit().join();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static Set<Machine> others(Fault fault) {
    return EnumSet.complementOf(EnumSet.copyOf(fault.hurts()));
  }

  private static String names(Set<Machine> machines) {
    return Arrays.stream(Machine.values())
        .filter(machines::contains)
        .map(Machine::toString)
        .collect(Collectors.joining(","));
  }
}
