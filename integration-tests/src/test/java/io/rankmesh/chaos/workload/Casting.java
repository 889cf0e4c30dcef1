package io.rankmesh.chaos.workload;

import io.rankmesh.ActorMesh;
import io.rankmesh.Reply;
import io.rankmesh.World;
import io.rankmesh.chaos.fact.Fact;
import io.rankmesh.chaos.fact.FactLog;
import io.rankmesh.chaos.fact.MessageId;
import io.rankmesh.chaos.workload.Recorder.Answer;
import io.rankmesh.chaos.workload.Recorder.Message;
import io.rankmesh.chaos.workload.Recorder.Note;
import io.rankmesh.chaos.workload.Recorder.Question;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;

/** Casts numbered messages to the recorders of worlds, asks them, and records the outcomes. */
final class Casting {
  private static final int CASTS_AN_ASK = 2;

  /** Less than the time that a message has for its outcome. */
  private static final Duration ASK_TIMEOUT = Duration.ofSeconds(20);

  private final String self;
  private final FactLog log = FactLog.ofThisProcess();
  private final Map<String, Flow> flows = new HashMap<>();
  private int orders;

  Casting(String self) {
    this.self = self;
  }

  /** Casts to the current incarnation of this world from now on. */
  synchronized void to(World world) {
    ActorMesh<Message> mesh =
        world
            .actors(Recorder.NAME, Message.class)
            .withReturnHandler(back -> log.add(Recorder.returned(back)));
    flows.put(world.id().name(), new Flow(world.id().name(), mesh, self + "/" + ++orders));
  }

  /** Casts one message to each recorder of each known world, and sometimes asks them. */
  synchronized void castAll(Phase phase) {
    flows.values().forEach(flow -> flow.advance(phase));
  }

  /** All casts and asks to one incarnation of a world, which keep their order. */
  private final class Flow {
    private final String world;
    private final ActorMesh<Message> mesh;
    private final String sender;
    private final Sizes castSizes = new Sizes();
    private final Sizes requestSizes = new Sizes();
    private final Sizes replySizes = new Sizes();
    private long casts;
    private long messages;

    Flow(String world, ActorMesh<Message> mesh, String sender) {
      this.world = world;
      this.mesh = mesh;
      this.sender = sender;
    }

    /** The ask comes first, so that its reply travels while the cast does. */
    void advance(Phase phase) {
      if (++casts % CASTS_AN_ASK == 0) {
        ask(requestSizes.next(Phase.RUN), replySizes.next(phase));
      }
      Blob blob = Blob.random(castSizes.next(phase));
      mesh.cast(new Note(sender, recordSent(Fact.Route.CAST, blob), blob));
    }

    private void ask(int requestBytes, int replyBytes) {
      Blob blob = Blob.random(requestBytes);
      long number = recordSent(Fact.Route.ASK, blob);
      Note note = new Note(sender, number, blob);
      int rank = ThreadLocalRandom.current().nextInt(mesh.size());
      mesh
          .ask(Answer.class, replyTo -> new Question(note, rank, replyBytes, replyTo))
          .withTimeout(ASK_TIMEOUT)
          .stream((from, reply) -> recordReply(id(from, number), reply));
    }

    /** Returns the number of a new message to all ranks. */
    private long recordSent(Fact.Route route, Blob blob) {
      messages++;
      for (int rank = 0; rank < mesh.size(); rank++) {
        log.add(new Fact.Sent(id(rank, messages), route, blob.bytes().length));
      }
      return messages;
    }

    private MessageId id(int rank, long number) {
      return new MessageId(sender, world + "[" + rank + "]", number);
    }
  }

  private void recordReply(MessageId request, Reply<Answer> reply) {
    if (reply instanceof Reply.Value<Answer> replied) {
      Answer answer = replied.value();
      log.add(new Fact.Replied(request, answer.blob().bytes().length));
      if (!answer.request().equals(request) || !answer.blob().matchesChecksum()) {
        log.add(new Fact.Damaged(request));
      }
    } else {
      log.add(new Fact.Unanswered(request, reply.toString()));
    }
  }
}
