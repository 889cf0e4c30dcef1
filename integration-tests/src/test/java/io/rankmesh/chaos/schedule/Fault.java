package io.rankmesh.chaos.schedule;

import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;

/** A temporary fault. */
public sealed interface Fault {
  /** Returns the machines that are not available during the fault. */
  Set<Machine> hurts();

  /** Kills the process of a rank. */
  record KillProc(int rank) implements Fault {
    @Override
    public Set<Machine> hurts() {
      return Set.of();
    }

    @Override
    public String toString() {
      return "kill -9 of the process of rank " + rank;
    }
  }

  /** Pauses the process of a rank. */
  record PauseProc(int rank) implements Fault {
    @Override
    public Set<Machine> hurts() {
      return Set.of();
    }

    @Override
    public String toString() {
      return "SIGSTOP of the process of rank " + rank;
    }
  }

  /** Kills the JVM of a node, which stays down until the end of the fault. */
  record KillNode(Machine machine) implements Fault {
    @Override
    public Set<Machine> hurts() {
      return Set.of(machine);
    }

    @Override
    public String toString() {
      return "kill -9 of the node on " + machine;
    }
  }

  /** Stops the JVM of a node normally, as for an upgrade, and restarts it at the end. */
  record RestartNode(Machine machine) implements Fault {
    @Override
    public Set<Machine> hurts() {
      return Set.of(machine);
    }

    @Override
    public String toString() {
      return "SIGTERM to the node on " + machine;
    }
  }

  /** Crashes a machine with all its processes. */
  record Crash(Machine machine) implements Fault {
    @Override
    public Set<Machine> hurts() {
      return Set.of(machine);
    }

    @Override
    public String toString() {
      return "power cut of " + machine;
    }
  }

  /** Pauses the JVM of a node, but not the procs with their own processes. */
  record PauseNode(Machine machine) implements Fault {
    @Override
    public Set<Machine> hurts() {
      return Set.of(machine);
    }

    @Override
    public String toString() {
      return "SIGSTOP of the node on " + machine;
    }
  }

  /** Pauses all processes of a machine. */
  record PauseMachine(Machine machine) implements Fault {
    @Override
    public Set<Machine> hurts() {
      return Set.of(machine);
    }

    @Override
    public String toString() {
      return "SIGSTOP of everything on " + machine;
    }
  }

  /** Pauses all processes of all machines. */
  record PauseAll() implements Fault {
    @Override
    public Set<Machine> hurts() {
      return Set.of(Machine.values());
    }

    @Override
    public String toString() {
      return "SIGSTOP of everything on all machines";
    }
  }

  /** Drops all packets between all machines. */
  record Blackout() implements Fault {
    @Override
    public Set<Machine> hurts() {
      return Set.of(Machine.values());
    }

    @Override
    public String toString() {
      return "blackout of the whole network";
    }
  }

  /** Drops all packets between two machines, both of which still reach all others. */
  record BrokenLink(Machine one, Machine other) implements Fault {
    @Override
    public Set<Machine> hurts() {
      return Set.of(one, other);
    }

    @Override
    public String toString() {
      return "broken link between " + one + " and " + other;
    }
  }

  /** Disconnects these machines from all others, but not from each other. */
  record Split(List<Machine> away) implements Fault {
    public Split {
      away = List.copyOf(away);
    }

    @Override
    public Set<Machine> hurts() {
      return Set.copyOf(away);
    }

    @Override
    public String toString() {
      return "partition "
          + away.stream().map(Machine::toString).collect(Collectors.joining(","))
          + " | the others";
    }
  }

  /** Puts a rejecting firewall between these machines and all others. Resets open connections. */
  record Firewall(List<Machine> away, Reply reply, Rejected rejected) implements Fault {
    /** How the firewall rejects a packet. */
    public enum Reply {
      RESET,
      ICMP
    }

    /** What the firewall rejects, as seen from the machines behind it. */
    public enum Rejected {
      ALL_PACKETS,
      INBOUND_PACKETS,
      OUTBOUND_PACKETS,
      INBOUND_CONNECTIONS,
      OUTBOUND_CONNECTIONS
    }

    public Firewall {
      away = List.copyOf(away);
    }

    @Override
    public Set<Machine> hurts() {
      return Set.copyOf(away);
    }

    @Override
    public String toString() {
      return "firewall around %s rejects %s with %s"
          .formatted(away, rejected, reply)
          .replace('_', ' ')
          .toLowerCase(Locale.ROOT);
    }
  }

  /** Drops the packets in one direction. */
  record OneWay(Machine from, Machine to) implements Fault {
    @Override
    public Set<Machine> hurts() {
      return Set.of(from, to);
    }

    @Override
    public String toString() {
      return "nothing gets from " + from + " to " + to;
    }
  }

  /** Drops some of the packets. */
  record Loss(Machine machine, int percent) implements Fault {
    @Override
    public Set<Machine> hurts() {
      return Set.of(machine);
    }

    @Override
    public String toString() {
      return percent + " % of the packets of " + machine + " lost";
    }
  }

  /** Delays the packets. */
  record Delay(Machine machine, int millis) implements Fault {
    @Override
    public Set<Machine> hurts() {
      return Set.of(machine);
    }

    @Override
    public String toString() {
      return millis + " ms delay at " + machine;
    }
  }

  /** Fills the disks with the stores of these control plane nodes. */
  record FullDisk(List<Machine> machines) implements Fault {
    public FullDisk {
      machines = List.copyOf(machines);
    }

    @Override
    public Set<Machine> hurts() {
      return Set.copyOf(machines);
    }

    @Override
    public String toString() {
      return "full disk on " + machines;
    }
  }

  /** Kills these control plane nodes, which return with their stores at the end of the fault. */
  record Outage(List<Machine> machines) implements Fault {
    public Outage {
      machines = List.copyOf(machines);
    }

    @Override
    public Set<Machine> hurts() {
      return Set.copyOf(machines);
    }

    @Override
    public String toString() {
      return "kill -9 of the control plane nodes " + machines;
    }
  }

  /** Requests worlds with arguments of nearly the permitted size. */
  record LargeRecords() implements Fault {
    @Override
    public Set<Machine> hurts() {
      return Set.of();
    }

    @Override
    public String toString() {
      return "worlds with large arguments";
    }
  }

  /**
   * Removes the job's checkpoint directory and restarts its ranks, as if they moved to other disks.
   */
  record LostCheckpoints() implements Fault {
    @Override
    public Set<Machine> hurts() {
      return Set.of();
    }

    @Override
    public String toString() {
      return "loss of the checkpoint directory";
    }
  }

  /** Resets the direct connections of the job several times in a row, and no others. */
  record ResetJob() implements Fault {
    @Override
    public Set<Machine> hurts() {
      return Set.of();
    }

    @Override
    public String toString() {
      return "resets of the job's connections";
    }
  }

  /** Disconnects the network interface. */
  record Unplug(Machine machine) implements Fault {
    @Override
    public Set<Machine> hurts() {
      return Set.of(machine);
    }

    @Override
    public String toString() {
      return machine + " unplugged";
    }
  }
}
