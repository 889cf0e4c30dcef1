package io.rankmesh.chaos.lab;

import io.rankmesh.chaos.schedule.Machine;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;

/** A small file system for the store of each control plane node. */
record Disks(Path run, List<Machine> systems) {
  private static final String SIZE = "size=128m";
  private static final String FILLER = "filler";

  void mount() {
    for (Machine machine : systems) {
      String disk = of(machine).toString();
      if (!succeeds("mkdir", "-p", disk)
          || !succeeds("mount", "-t", "tmpfs", "-o", SIZE, "chaos", disk)) {
        unmount();
        throw new IllegalStateException("cannot mount a tmpfs on " + disk + "; run as root");
      }
    }
  }

  void unmount() {
    systems.forEach(machine -> succeeds("umount", "--lazy", of(machine).toString()));
  }

  Path store(Machine machine) {
    return of(machine).resolve("store");
  }

  /** Writes until that fails. */
  void fill(Machine machine) {
    succeeds("dd", "if=/dev/zero", "of=" + of(machine).resolve(FILLER), "bs=1M");
  }

  void free(Machine machine) {
    succeeds("rm", of(machine).resolve(FILLER).toString());
  }

  private Path of(Machine machine) {
    return run.resolve("disks").resolve(machine.toString());
  }

  private static boolean succeeds(String... command) {
    try {
      return new ProcessBuilder(command).start().onExit().join().exitValue() == 0;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
