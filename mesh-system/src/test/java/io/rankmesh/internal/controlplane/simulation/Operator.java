package io.rankmesh.internal.controlplane.simulation;

import io.rankmesh.internal.protocol.Change;
import io.rankmesh.internal.protocol.Change.Generation;
import io.rankmesh.internal.protocol.Change.Progress;
import io.rankmesh.internal.protocol.ChangeReply;
import io.rankmesh.protocol.system.WorldRequest;
import io.rankmesh.topology.RankSet;
import io.rankmesh.topology.WorldRef;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Restarts, moves and drains without waiting for earlier changes. Each request has a client of its
 * own, which repeats it until it is answered, and may be killed at any time.
 */
final class Operator {
  private static final long REPEAT = 2_000;

  private final Mesh mesh;
  private final VirtualClock clock;
  private final List<String> drained = new ArrayList<>();
  private final List<Client> clients = new ArrayList<>();

  Operator(Mesh mesh) {
    this.mesh = mesh;
    this.clock = mesh.clock;
  }

  /** Requests a random change. Most are valid, unless another one interferes. */
  void operate() {
    List<WorldHistory> worlds =
        mesh.checker.worlds.histories().stream()
            .filter(world -> world.isThere() || clock.chance(0.1))
            .toList();
    request(worlds.isEmpty() || clock.chance(0.25) ? ofHost() : of(clock.any(worlds)));
  }

  /** Requests a random change of this world, even if it has ended. */
  void operate(WorldHistory world) {
    request(of(world));
  }

  /** Sets or resets the number of replicas, for one shard of a service or for all. */
  void resize() {
    List<WorldHistory> worlds =
        mesh.checker.worlds.histories().stream().filter(WorldHistory::isThere).toList();
    if (!worlds.isEmpty()) {
      WorldRequest spec = clock.any(worlds).spec;
      int shard =
          (int) clock.between(0, mesh.application.service(spec.world()).layout().shards() - 1);
      request(
          new Change.SetReplicas(
              new WorldRef(spec.world(), spec.uid()),
              clock.chance(0.5) ? RankSet.none() : RankSet.range(shard, shard + 1),
              clock.chance(0.2) ? Optional.empty() : Optional.of((int) clock.between(1, 4))));
    }
  }

  void request(Change change) {
    Client client = new Client("change " + clients.size(), change);
    clients.add(client);
    client.ask();
    if (clock.chance(0.3)) {
      mesh.steps.after(clock.between(0, 20), () -> client.isDone = true);
    }
    if (clock.chance(0.3)) {
      clock.in(clock.between(0, clock.chance(0.5) ? 1_000 : 30_000), client::send);
    }
  }

  /** Returns the clients that still wait. */
  List<?> waiting() {
    return clients.stream().filter(client -> !client.isDone).toList();
  }

  private Change ofHost() {
    if (!drained.isEmpty() && clock.chance(0.4)) {
      return new Change.CancelDrain(drained.getLast());
    }
    drained.add(anyHost());
    return new Change.Drain(drained.getLast(), clock.chance(0.35));
  }

  private Change of(WorldHistory history) {
    WorldRef world = new WorldRef(history.spec.world(), history.spec.uid());
    if (clock.chance(0.5)) {
      return new Change.Restart(world, anyRanks(history));
    }
    Optional<String> target = clock.chance(0.5) ? Optional.of(anyHost()) : Optional.empty();
    return new Change.Move(world, anyRanks(history), target);
  }

  private RankSet anyRanks(WorldHistory world) {
    if (clock.chance(0.15)) {
      return RankSet.none();
    }
    int first = (int) clock.between(0, world.size() - 1);
    return RankSet.range(
        first, clock.chance(0.6) ? first + 1 : (int) clock.between(first + 1, world.size()));
  }

  private String anyHost() {
    return Mesh.address("host" + clock.between(0, mesh.hostCount - 1));
  }

  private final class Client {
    private final String id;
    private final Change change;
    private Optional<Generation> generation = Optional.empty();
    private boolean isDone;

    Client(String id, Change change) {
      this.id = id;
      this.change = change;
    }

    void ask() {
      if (!isDone) {
        generation.ifPresentOrElse(this::poll, this::send);
        clock.in(REPEAT, this::ask);
      }
    }

    void send() {
      mesh.request(
          plane -> plane.onChange(id, change, reply -> mesh.reply(plane, () -> heard(reply))));
    }

    private void heard(ChangeReply reply) {
      if (reply instanceof ChangeReply.Accepted accepted) {
        generation = Optional.of(accepted.generation());
      } else {
        isDone = true;
      }
    }

    private void poll(Generation awaited) {
      mesh.request(plane ->
          plane.onProgress(
              awaited,
              progress ->
                  mesh.reply(plane, () -> isDone |= !(progress instanceof Progress.Pending))));
    }

    @Override
    public String toString() {
      return id + " " + change;
    }
  }
}
