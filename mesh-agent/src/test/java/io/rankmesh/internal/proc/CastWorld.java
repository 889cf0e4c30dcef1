package io.rankmesh.internal.proc;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Behaviors;
import io.rankmesh.actor.CastPoint;
import io.rankmesh.actor.FailureCause;
import io.rankmesh.actor.Ports;
import io.rankmesh.actor.Undeliverable;
import io.rankmesh.internal.messaging.Receivers;
import io.rankmesh.testing.Waiting;
import io.rankmesh.topology.Shape;
import io.rankmesh.topology.Slice;
import io.rankmesh.topology.WorldId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.IntStream;

/** A world of four ranks, the even ones on one node and the odd ones on another, and its caster. */
final class CastWorld {
  static final Shape SHAPE = Shape.parse("gpu=4");
  static final String ACTOR = "worker";
  private static final AtomicInteger WORLDS = new AtomicInteger();

  final WorldId id = new WorldId("world-" + WORLDS.incrementAndGet());
  final List<NodeProc> procs = new ArrayList<>();
  final TestProbe<Undeliverable> returned;
  final TestCaster caster;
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
    caster = new TestCaster(here, returned.getRef()::tell);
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
            Behaviors.receiveMessage(message -> {
              heard.getRef().tell(new Heard(rank, message, ports.currentCast()));
              return Behaviors.same();
            }));
    return heard;
  }

  <M> void spawn(int rank, Class<M> messages, Function<Ports, Behavior<M>> behavior) {
    Waiting.get(procs.get(rank).local().spawn(ACTOR, messages, behavior));
  }

  Receivers all() {
    return of(Slice.all(SHAPE));
  }

  /** Returns the members of a slice, all in their first incarnation. */
  Receivers of(Slice slice) {
    return TestCaster.workers(
        id, Optional.of(slice), TestCaster.firstStarts(slice.baseRanks()), this::node);
  }

  /** Returns the members on these ranks, without a slice. */
  Receivers of(int... ranks) {
    return of(TestCaster.firstStarts(IntStream.of(ranks)));
  }

  /** Returns the members with these incarnations by rank, without a slice. */
  Receivers of(Map<Integer, Long> starts) {
    return TestCaster.workers(id, Optional.empty(), starts, this::node);
  }

  private TestNode node(int rank) {
    return rank % 2 == 0 ? here : there;
  }

  /** Waits until a cast was returned for this number of ranks. Returns the reasons by rank. */
  SortedMap<Integer, FailureCause> awaitReturned(int count) {
    SortedMap<Integer, FailureCause> reasons = new TreeMap<>();
    while (reasons.size() < count) {
      Undeliverable back = returned.receiveMessage();
      int rank = back.destination().owner().owner().rank().value();
      assertThat(reasons.put(rank, back.cause())).as("rank %s, once", rank).isNull();
    }
    return reasons;
  }

  /** Waits until neither node keeps a message or a request. */
  void awaitRest() {
    here.awaitRest();
    there.awaitRest();
  }
}
