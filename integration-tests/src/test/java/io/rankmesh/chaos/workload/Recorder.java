package io.rankmesh.chaos.workload;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.PostStop;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import io.rankmesh.actor.ActorType;
import io.rankmesh.actor.MeshSerializable;
import io.rankmesh.actor.SpawnContext;
import io.rankmesh.actor.Undeliverable;
import io.rankmesh.chaos.fact.Fact;
import io.rankmesh.chaos.fact.FactLog;
import io.rankmesh.chaos.fact.InstanceId;
import io.rankmesh.chaos.fact.MessageId;
import io.rankmesh.internal.link.Links;
import io.rankmesh.internal.subprocess.environment.ProcEnvironment;
import io.rankmesh.topology.ProcId;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;

/**
 * An actor on each rank that sends by name to the next rank of its world and to random other ranks.
 * It records that it runs, and which messages it sends, receives and gets returned.
 */
final class Recorder {
  static final String NAME = "recorder";
  static final ActorType<Message, Params> TYPE =
      ActorType.of("chaos_recorder", Message.class, Params.class, Recorder::create);

  private static final Duration BEAT = Duration.ofMillis(150);
  private static final int BEATS_A_MESSAGE = 2;

  private final SpawnContext where;
  private final FactLog log = FactLog.ofThisProcess();
  private final PlantedFault plant = PlantedFault.ofThisRun();
  private final String self;
  private final Map<ProcId, Long> sent = new HashMap<>();
  private final Random random = new Random();
  private final Sizes nextSizes = new Sizes();
  private final Sizes randomSizes = new Sizes();
  private long beats;
  private long received;

  /** The actor has no parameters. */
  record Params() implements MeshSerializable {}

  sealed interface Message {}

  /** A counted message. */
  record Note(String sender, long number, Blob blob) implements Message, MeshSerializable {}

  /** A counted request. The reply of {@code rank} has {@code replyBytes}; the others are empty. */
  record Question(Note note, int rank, int replyBytes, ActorRef<Answer> replyTo)
      implements Message, MeshSerializable {}

  record Answer(MessageId request, Blob blob) implements MeshSerializable {}

  private record Beat() implements Message {}

  private record CameBack(Undeliverable note) implements Message {}

  private Recorder(ActorContext<Message> context, SpawnContext where) {
    this.where = where;
    this.self = InstanceId.of(where.proc().toString());
    long uid = Links.get(context.getSystem()).uid();
    log.add(new Fact.Started(self, where.proc().toString(), startOf(context), uid));
    where.ports().onReturned(context.messageAdapter(Undeliverable.class, CameBack::new));
  }

  static Behavior<Message> create(SpawnContext where, Params params) {
    return Behaviors.setup(context ->
        Behaviors.withTimers(timers -> {
          timers.startTimerWithFixedDelay(new Beat(), BEAT);
          return new Recorder(context, where).running();
        }));
  }

  /**
   * Returns the incarnation number from the environment of a process, or from the name of the agent
   * in a host's JVM.
   */
  private long startOf(ActorContext<Message> context) {
    String incarnation = System.getenv(ProcEnvironment.INCARNATION);
    if (incarnation != null) {
      return Long.parseLong(incarnation);
    }
    String prefix = where.proc().world() + "-" + where.rank() + "-";
    for (String element : context.getSelf().path().getElements()) {
      if (element.startsWith(prefix)) {
        return Long.parseLong(element.substring(prefix.length()));
      }
    }
    throw new IllegalStateException("no start in " + context.getSelf().path());
  }

  private Behavior<Message> running() {
    return Behaviors.receive(Message.class)
        .onMessage(Note.class, this::onNote)
        .onMessage(Question.class, this::onQuestion)
        .onMessage(Beat.class, beat -> onBeat())
        .onMessage(CameBack.class, this::onCameBack)
        .onSignal(PostStop.class, stop -> onStop())
        .build();
  }

  private Behavior<Message> onNote(Note note) {
    recordReceived(note);
    return Behaviors.same();
  }

  private Behavior<Message> onQuestion(Question question) {
    MessageId id = recordReceived(question.note());
    Blob blob = Blob.random(question.rank() == where.rank() ? question.replyBytes() : 0);
    question.replyTo().tell(new Answer(id, blob));
    return Behaviors.same();
  }

  private MessageId recordReceived(Note note) {
    MessageId id = new MessageId(note.sender(), where.proc().toString(), note.number());
    received++;
    for (int i = 0; i < plant.facts(where.rank(), received); i++) {
      log.add(new Fact.Received(self, id));
    }
    if (!note.blob().matchesChecksum()) {
      log.add(new Fact.Damaged(id));
    }
    return id;
  }

  private Behavior<Message> onBeat() {
    log.add(new Fact.Beat(self));
    Phase phase = Phase.now();
    if (++beats % BEATS_A_MESSAGE == 0 && phase.isSending()) {
      // The next rank of a local proc is in the same JVM, where a surge would only use memory.
      boolean surges = where.proc().world().equals(Worlds.RING);
      ProcId next = where.proc().world().proc((where.rank() + 1) % where.worldSize());
      send(next, nextSizes.next(surges ? phase : Phase.RUN));
      List<ProcId> all = Worlds.procs();
      send(all.get(random.nextInt(all.size())), randomSizes.next(Phase.RUN));
    }
    return Behaviors.same();
  }

  private void send(ProcId destination, int bytes) {
    long number = sent.merge(destination, 1L, Long::sum);
    Note note = new Note(self, number, Blob.random(bytes));
    log.add(
        new Fact.Sent(
            new MessageId(self, destination.toString(), number), Fact.Route.BY_NAME, bytes));
    where.ports().send(Worlds.recorder(destination), note);
  }

  private Behavior<Message> onCameBack(CameBack back) {
    log.add(returned(back.note()));
    return Behaviors.same();
  }

  /** Returns the fact for a returned message and its reason. */
  static Fact.Returned returned(Undeliverable undeliverable) {
    Note note = (Note) undeliverable.message();
    ProcId destination = undeliverable.destination().owner().owner();
    return new Fact.Returned(
        new MessageId(note.sender(), destination.toString(), note.number()),
        undeliverable.isCertain(),
        undeliverable.cause().toString());
  }

  private Behavior<Message> onStop() {
    log.add(new Fact.Ended(self, "stopped"));
    return Behaviors.same();
  }
}
