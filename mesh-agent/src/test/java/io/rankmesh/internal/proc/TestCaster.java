package io.rankmesh.internal.proc;

import static org.assertj.core.api.Assertions.assertThat;

import akka.Done;
import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorRef;
import io.rankmesh.actor.Undeliverable;
import io.rankmesh.internal.messaging.Cast;
import io.rankmesh.internal.messaging.Directory;
import io.rankmesh.internal.messaging.Directory.Location;
import io.rankmesh.internal.messaging.Directory.Location.Restart;
import io.rankmesh.internal.messaging.Receivers;
import io.rankmesh.internal.messaging.ReplyRefs;
import io.rankmesh.internal.messaging.Router;
import io.rankmesh.internal.messaging.Template;
import io.rankmesh.internal.protocol.AskFailure;
import io.rankmesh.internal.time.AwakeClock;
import io.rankmesh.protocol.routing.MessageEnvelope;
import io.rankmesh.protocol.routing.MessageEnvelope.ReplyAddress;
import io.rankmesh.topology.ActorId;
import io.rankmesh.topology.Labels;
import io.rankmesh.topology.Slice;
import io.rankmesh.topology.WorldId;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Casts and asks from a {@link TestNode}, as the client of a world does. */
final class TestCaster {
  static final Duration TIMEOUT = Duration.ofHours(1);

  /** How much of its timeout each further ask has used up before it is sent. */
  Duration waited = Duration.ZERO;

  Duration timeout = TIMEOUT;

  private final TestNode node;
  private final Router router;
  private final Consumer<Undeliverable> onReturned;

  TestCaster(TestNode node, Consumer<Undeliverable> onReturned) {
    this.node = node;
    this.router = Router.get(node.kit.system());
    this.onReturned = onReturned;
  }

  /** Returns the actors named {@code worker} on the procs with these incarnations, by rank. */
  static Receivers workers(
      WorldId world, Optional<Slice> slice, Map<Integer, Long> starts, IntFunction<TestNode> node) {
    Directory directory =
        member ->
            new Location.Running(
                node.apply(rank(member)).address(), starts.get(rank(member)), true, Restart.NEVER);
    return slice.isPresent()
        ? Receivers.of(directory, world, CastWorld.ACTOR, slice.get())
        : Receivers.of(
            directory, world, CastWorld.ACTOR, starts.keySet().stream().mapToInt(rank -> rank));
  }

  /** Returns the first incarnation of each rank. */
  static Map<Integer, Long> firstStarts(IntStream ranks) {
    return ranks.boxed().collect(Collectors.toMap(rank -> rank, rank -> 1L));
  }

  void cast(Receivers to, Object message) {
    Cast.ofAll(router, to, message).send(onReturned, Runnable::run);
  }

  CompletableFuture<Done> deliver(Receivers to, Object message) {
    return Cast.ofAll(router, to, message).deliver(onReturned, Runnable::run);
  }

  void scatter(Receivers to, IntFunction<?> ofRank) {
    Cast.ofEach(router, to, position -> ofRank.apply(to.ranks()[position]))
        .send(onReturned, Runnable::run);
  }

  /** Sends one request, in which each receiver finds its own reply reference. */
  <R> Answers ask(Receivers to, Function<ActorRef<R>, ?> request) {
    ActorRef<R> placeholder = node.kit.system().ignoreRef();
    Object message = request.apply(placeholder);
    return ask(to, message, Template.slot(message, placeholder).orElseThrow());
  }

  Answers ask(Receivers to, Object request, String slot) {
    return new Answers().of(to, Cast.ofAll(router, to, request), Optional.of(slot));
  }

  /** Sends a separate request to each rank. */
  <R> Answers askEach(Receivers to, BiFunction<Integer, ActorRef<R>, ?> request) {
    Answers answers = new Answers();
    BiFunction<Integer, String, ?> onNode =
        (position, at) -> {
          int rank = to.ranks()[position];
          return request.apply(rank, answers.refs.refOn(at, ReplyRefs.nameOf(answers.id, rank)));
        };
    return answers.of(to, Cast.ofEachNode(router, to, onNode), Optional.empty());
  }

  /** The replies to an ask, and a {@link AskFailure} for each failure. */
  final class Answers {
    private final ReplyRefs refs = Router.get(node.kit.system()).refs();
    private final String id = refs.newName();
    private final TestProbe<Object> arrived = node.probe(Object.class);

    private Answers of(Receivers to, Cast cast, Optional<String> slot) {
      refs.open(id, arrived.getRef()::tell);
      cast.send(
          to.positions(),
          Router.CLIENT,
          Labels.none(),
          Optional.of(
              new ReplyAddress(
                  node.address(),
                  id,
                  slot,
                  false,
                  AwakeClock.nanos() - waited.toNanos(),
                  timeout,
                  false)),
          back ->
              arrived
                  .getRef()
                  .tell(AskFailure.undeliverable(rank(back.destination().owner()), back.cause())));
      return this;
    }

    /** Waits for the next answers, and returns them by rank. */
    SortedMap<Integer, Object> next(int count) {
      SortedMap<Integer, Object> answers = new TreeMap<>();
      for (Object answer : arrived.receiveSeveralMessages(count)) {
        if (answer instanceof MessageEnvelope reply) {
          answers.put(rank(reply.sender()), reply.body().message());
        } else {
          answers.put(((AskFailure) answer).rank(), answer);
        }
      }
      assertThat(answers).as("one answer for each rank").hasSize(count);
      return answers;
    }

    void cancel(Receivers to) {
      router.replies().cancel(to, 0, id, /* isOvertaken= */ false);
    }

    /** Tells the first receiver that another replica has answered. */
    void overtake(Receivers to) {
      router.replies().cancel(to, 0, id, /* isOvertaken= */ true);
    }

    void expectNoMore() {
      arrived.expectNoMessage(Duration.ZERO);
    }
  }

  private static int rank(ActorId actor) {
    return actor.owner().rank().value();
  }
}
