package io.rankmesh.it.operations;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.PostStop;
import akka.actor.typed.javadsl.Behaviors;
import io.rankmesh.actor.ActorType;
import io.rankmesh.actor.MeshSerializable;
import io.rankmesh.actor.SpawnContext;
import io.rankmesh.chaos.fact.Fact;
import io.rankmesh.chaos.fact.FactLog;
import io.rankmesh.chaos.fact.InstanceId;
import io.rankmesh.chaos.fact.MessageId;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** Records that it runs, and each message that it receives. */
public final class Counter {
  static final ActorType<Command, Params> TYPE =
      ActorType.of("counter", Command.class, Params.class, Counter::create);

  private static final Duration BEAT = Duration.ofMillis(100);

  private final String proc;
  private final String self;
  private final FactLog log;

  /** The directory of the run. */
  record Params(String directory) implements MeshSerializable {}

  sealed interface Command extends MeshSerializable {}

  /** Has no effect. Its outcome follows those of all earlier casts. */
  record Flush() implements Command {}

  record Count(String sender, long number, byte[] content) implements Command {}

  /** Requests a reply with the content of the message. */
  record Ask(Count count, ActorRef<Answer> replyTo) implements Command {}

  record Answer(byte[] content) implements MeshSerializable {}

  private record Beat() implements Command {}

  private Counter(SpawnContext where, Params params) {
    proc = where.proc().toString();
    self = InstanceId.of(proc);
    log = FactLog.open(Path.of(params.directory()));
    log.add(new Fact.Started(self, proc, where.incarnation(), ProcessHandle.current().pid()));
  }

  /** Copies the classes of this actor to a new directory, for hosts without them. */
  public static Path copyCode(Path directory) throws IOException {
    Path classes = Path.of(System.getProperty("mesh.testClasses"));
    for (Class<?> type : List.of(Counter.class, Fact.class)) {
      Path own = Path.of(type.getPackageName().replace('.', '/'));
      Files.createDirectories(directory.resolve(own));
      try (DirectoryStream<Path> found = Files.newDirectoryStream(classes.resolve(own))) {
        for (Path file : found) {
          Files.copy(file, directory.resolve(own).resolve(file.getFileName()));
        }
      }
    }
    return directory;
  }

  private static Behavior<Command> create(SpawnContext where, Params params) {
    return Behaviors.withTimers(timers -> {
      timers.startTimerWithFixedDelay(new Beat(), BEAT);
      return new Counter(where, params).running();
    });
  }

  private Behavior<Command> running() {
    return Behaviors.receive(Command.class)
        .onMessage(Flush.class, flush -> Behaviors.same())
        .onMessage(Count.class, this::onCount)
        .onMessage(Ask.class, this::onAsk)
        .onMessage(Beat.class, beat -> add(new Fact.Beat(self)))
        .onSignal(PostStop.class, stop -> add(new Fact.Ended(self, "stopped")))
        .build();
  }

  private Behavior<Command> onCount(Count count) {
    return add(new Fact.Received(self, new MessageId(count.sender(), proc, count.number())));
  }

  private Behavior<Command> onAsk(Ask ask) {
    onCount(ask.count());
    ask.replyTo().tell(new Answer(ask.count().content()));
    return Behaviors.same();
  }

  private Behavior<Command> add(Fact fact) {
    log.add(fact);
    return Behaviors.same();
  }
}
