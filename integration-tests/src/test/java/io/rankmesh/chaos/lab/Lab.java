package io.rankmesh.chaos.lab;

import io.rankmesh.chaos.fact.FactLog;
import io.rankmesh.chaos.schedule.Machine;
import io.rankmesh.chaos.workload.PlantedFault;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** All machines of a run. Closing the lab removes them. */
public final class Lab implements AutoCloseable {
  private final Netlab netlab;
  private final RunProcesses marked;
  private final Path run;
  private final Fleet fleet;
  private final Disks disks;
  private final FaultInjector faults;
  private final Thread atExit = new Thread(this::takeDown, "lab");
  private Optional<Process> planted = Optional.empty();

  private Lab(Netlab netlab, RunProcesses marked, Path run, Fleet fleet, Disks disks, FactLog log) {
    this.netlab = netlab;
    this.marked = marked;
    this.run = run;
    this.fleet = fleet;
    this.disks = disks;
    this.faults = new FaultInjector(netlab, fleet, marked, disks, run, log);
    Runtime.getRuntime().addShutdownHook(atExit);
  }

  /**
   * Creates the machines, without nodes.
   *
   * @param systems the machines with a control plane node
   * @param run the directory of the run
   */
  public static Lab up(
      Netlab netlab,
      List<Machine> systems,
      Path run,
      NodeSettings settings,
      PlantedFault plant,
      FactLog log,
      Timeline timeline)
      throws IOException {
    netlab.up(Stream.of(Machine.values()).map(Machine::toString).toList());
    Files.createDirectories(run.resolve("nodes"));
    Programs programs =
        Programs.prepare(run, systems, settings, machine -> netlab.addressOf(machine.toString()));
    RunProcesses marked = new RunProcesses();
    Fleet fleet = new Fleet(netlab, programs, marked, run, plant, log, timeline, systems);
    Disks disks = new Disks(run, systems);
    disks.mount();
    return new Lab(netlab, marked, run, fleet, disks, log);
  }

  public Fleet fleet() {
    return fleet;
  }

  public FaultInjector faults() {
    return faults;
  }

  /** Causes the planted fault of that name. Returns whether that was possible. */
  public boolean startTwice() {
    if (planted.isEmpty()) {
      planted = DoubleStart.start(netlab, marked, run.resolve("nodes").resolve("planted.log"));
    }
    return planted.isPresent();
  }

  /** Returns the running processes of this run, including their descendants. */
  public List<RunProcesses.Member> processes() {
    return marked.members();
  }

  @Override
  public void close() {
    Runtime.getRuntime().removeShutdownHook(atExit);
    takeDown();
  }

  private void takeDown() {
    planted.ifPresent(Process::destroyForcibly);
    fleet.kill();
    disks.unmount();
    netlab.close();
  }
}
