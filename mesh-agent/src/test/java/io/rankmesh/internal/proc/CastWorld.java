package io.rankmesh.internal.proc;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Behaviors;
import io.rankmesh.actor.CastPoint;
import io.rankmesh.actor.Ports;
import io.rankmesh.actor.Undeliverable;
import io.rankmesh.actor.UndeliverableReason;
import io.rankmesh.internal.cast.Caster;
import io.rankmesh.internal.cast.Caster.Group;
import io.rankmesh.internal.cast.Casts;
import io.rankmesh.internal.cast.CastsAtRest;
import io.rankmesh.internal.cast.NodeMembers;
import io.rankmesh.testing.Waiting;
import io.rankmesh.topology.Run;
import io.rankmesh.topology.Shape;
import io.rankmesh.topology.Slice;
import io.rankmesh.topology.ValueOverlay;
import io.rankmesh.topology.WorldId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;

/** A world of four ranks, the even ones on one node and the odd ones on another, and its caster. */
final class CastWorld {
  static final Shape SHAPE = Shape.parse("gpu=4");
  static final String ACTOR = "worker";
  private static final AtomicInteger WORLDS = new AtomicInteger();

  final WorldId id = new WorldId("world-" + WORLDS.incrementAndGet());
  final List<NodeProc> procs = new ArrayList<>();
  final TestProbe<Undeliverable> returned;
  final Caster caster;
  private final TestNode here;
  private final TestNode there;

  /** A message that a member received, and the slice and rank of its cast. */
  record Heard(int rank, Object message, Optional<CastPoint> cast) {}

  CastWorld(TestNode here, TestNode there) {
    this.here = here;
    this.there = there;
    for (int rank = 0; rank < SHAPE.size(); rank++) {
      procs.add(node(rank).proc(id.proc(rank).toString()));
    }
    procs.get(0).hears(procs.get(1), procs.get(2), procs.get(3));
    procs.forEach(NodeProc::settle);
    returned = here.probe(Undeliverable.class);
    caster = Casts.get(here.kit.system()).caster(returned.getRef()::tell);
  }

  /** Starts an actor on each rank that forwards its messages to the returned probes. */
  <M> List<TestProbe<Heard>> listen(Class<M> messages) {
    List<TestProbe<Heard>> heard = new ArrayList<>();
    for (int rank = 0; rank < procs.size(); rank++) {
      heard.add(listen(rank, messages));
    }
    return heard;
  }

  <M> TestProbe<Heard> listen(int rank, Class<M> messages) {
    TestProbe<Heard> heard = here.probe(Heard.class);
    spawn(
        rank,
        messages,
        ports ->
            Behaviors.receiveMessage(
                message -> {
                  heard.getRef().tell(new Heard(rank, message, ports.currentCast()));
                  return Behaviors.same();
                }));
    return heard;
  }

  <M> void spawn(int rank, Class<M> messages, Function<Ports, Behavior<M>> behavior) {
    Waiting.get(procs.get(rank).local().spawn(ACTOR, messages, behavior));
  }

  Group all() {
    return of(Slice.all(SHAPE));
  }

  /** Returns the members of a slice, all in their first incarnation. */
  Group of(Slice slice) {
    List<Run<Long>> lives =
        slice.baseRanks().sorted().mapToObj(rank -> new Run<>(rank, rank + 1, 1L)).toList();
    return new Group(id, ACTOR, Optional.of(slice), nodes(lives));
  }

  /** Returns the members with these incarnations by rank, without a slice. */
  Group of(List<Run<Long>> lives) {
    return new Group(id, ACTOR, Optional.empty(), nodes(lives));
  }

  private List<NodeMembers> nodes(List<Run<Long>> lives) {
    Map<String, List<Run<Long>>> byNode = new TreeMap<>();
    for (Run<Long> run : lives) {
      for (int rank = run.start(); rank < run.end(); rank++) {
        byNode
            .computeIfAbsent(node(rank).address(), node -> new ArrayList<>())
            .add(new Run<>(rank, rank + 1, run.value()));
      }
    }
    return byNode.entrySet().stream()
        .map(node -> new NodeMembers(node.getKey(), new ValueOverlay<>(node.getValue())))
        .toList();
  }

  private TestNode node(int rank) {
    return rank % 2 == 0 ? here : there;
  }

  /** Waits until a cast was returned for this number of ranks. Returns the reasons by rank. */
  SortedMap<Integer, UndeliverableReason> awaitReturned(int count) {
    SortedMap<Integer, UndeliverableReason> reasons = new TreeMap<>();
    while (reasons.size() < count) {
      Undeliverable back = returned.receiveMessage();
      int rank = back.destination().owner().owner().rank().value();
      assertThat(reasons.put(rank, back.reason())).as("rank %s, once", rank).isNull();
    }
    return reasons;
  }

  /** Waits until both nodes have no open casts. */
  void awaitRest() {
    for (TestNode node : List.of(here, there)) {
      Waiting.until("rest", () -> CastsAtRest.isAtRest(node.kit.system()));
    }
  }
}
