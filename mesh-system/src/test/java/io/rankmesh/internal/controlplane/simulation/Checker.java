package io.rankmesh.internal.controlplane.simulation;

import io.rankmesh.internal.protocol.WorldRecord;

/** Checks the guarantees of the control plane during a simulation. */
final class Checker {
  final ProcessChecker processes;
  final WorldChecker worlds;
  final ChangeChecker changes;
  final SwitchChecker switches;
  final DeletionChecker deletions;
  final ServiceChecker services;
  final PlacementChecker placement;
  final ReplicaChecker replicas;

  private final Mesh mesh;

  Checker(Mesh mesh) {
    this.mesh = mesh;
    this.processes = new ProcessChecker(mesh);
    this.worlds = new WorldChecker(mesh);
    this.changes = new ChangeChecker(mesh);
    this.switches = new SwitchChecker(mesh);
    this.deletions = new DeletionChecker(mesh);
    this.services = new ServiceChecker(mesh);
    this.placement = new PlacementChecker(mesh);
    this.replicas = new ReplicaChecker(mesh);
  }

  /** Fails the simulation unless {@code holds} is true. */
  void check(boolean holds, String format, Object... arguments) {
    if (!holds) {
      String what = String.format(format, arguments);
      mesh.clock.say("BROKEN: %s", what);
      throw new AssertionError("at " + mesh.clock.now() / 1000.0 + " s: " + what);
    }
  }

  void tick() {
    worlds.tick();
    changes.tick();
    if (mesh.hasServices()) {
      switches.tick();
      services.tick();
    }
  }

  /** A majority has stored the record. */
  void kept(WorldRecord record) {
    mesh.clock.say("kept: %s", RecordText.of(record));
    changes.kept(record);
    worlds.kept(record);
    replicas.kept(record);
  }
}
