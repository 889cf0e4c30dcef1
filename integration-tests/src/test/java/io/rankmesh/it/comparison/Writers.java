package io.rankmesh.it.comparison;

import akka.Done;
import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.DispatcherSelector;
import akka.actor.typed.SupervisorStrategy;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.StashBuffer;
import akka.persistence.typed.PersistenceId;
import akka.persistence.typed.javadsl.CommandHandler;
import akka.persistence.typed.javadsl.EventHandler;
import akka.persistence.typed.javadsl.EventSourcedBehavior;
import akka.persistence.typed.state.javadsl.DurableStateBehavior;
import io.rankmesh.actor.MeshSerializable;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/** Common kinds of actor. Each stores its writes in order, and throws when a bad one is next. */
final class Writers {
  static final String BAD = "bad";

  private static final Duration BACKOFF = Duration.ofMillis(200);

  enum Kind {
    EVENT_SOURCED,
    DURABLE_STATE,
    STASH,
    CHILD,
    TIMER,
    BLOCKING,
    SUPERVISED,
    SUPERVISED_WITH_BACKOFF;

    boolean isPersistent() {
      return this == EVENT_SOURCED || this == DURABLE_STATE;
    }

    boolean needsStopMessage() {
      return this == STASH || this == CHILD || this == TIMER;
    }
  }

  sealed interface Command extends MeshSerializable {}

  /** Stores a value, and then replies. */
  record Write(String value, ActorRef<Done> replyTo) implements Command {
    String checkedValue() {
      if (value.equals(BAD)) {
        throw new IllegalArgumentException("the test has sent a bad message");
      }
      return value;
    }

    void acknowledge() {
      replyTo.tell(Done.done());
    }
  }

  /** Stops the actor after the earlier writes. */
  record Stop() implements Command {}

  private record Inserted(CompletableFuture<Void> result) implements Command {}

  private record ChildStopped() implements Command {}

  private record Tick() implements Command {}

  private Writers() {}

  static Behavior<Command> create(Kind kind, PersistenceId id) {
    return switch (kind) {
      case EVENT_SOURCED -> eventSourced(id);
      case DURABLE_STATE -> durableState(id);
      case STASH -> Behaviors.withStash(10_000, Writers::idle);
      case CHILD -> Behaviors.setup(Writers::parent);
      case TIMER -> writeBehind();
      case BLOCKING -> blocking();
      case SUPERVISED -> Behaviors.supervise(blocking()).onFailure(SupervisorStrategy.restart());
      case SUPERVISED_WITH_BACKOFF ->
          Behaviors.supervise(blocking())
              .onFailure(SupervisorStrategy.restartWithBackoff(BACKOFF, BACKOFF, 0));
    };
  }

  private static Behavior<Command> eventSourced(PersistenceId id) {
    return new EventSourcedBehavior<Command, String, String>(id) {
      @Override
      public String emptyState() {
        return "";
      }

      @Override
      public CommandHandler<Command, String, String> commandHandler() {
        return (state, command) -> {
          Write write = (Write) command;
          return Effect().persist(write.checkedValue()).thenRun(write::acknowledge);
        };
      }

      @Override
      public EventHandler<String, String> eventHandler() {
        return (state, event) -> event;
      }
    };
  }

  private static Behavior<Command> durableState(PersistenceId id) {
    return new DurableStateBehavior<Command, String>(id) {
      @Override
      public String emptyState() {
        return "";
      }

      @Override
      public akka.persistence.typed.state.javadsl.CommandHandler<Command, String> commandHandler() {
        return (state, command) -> {
          Write write = (Write) command;
          return Effect().persist(state + write.checkedValue() + "\n").thenRun(write::acknowledge);
        };
      }
    };
  }

  private static Behavior<Command> idle(StashBuffer<Command> stash) {
    return Behaviors.receive((context, command) -> {
      if (!(command instanceof Write write)) {
        return Behaviors.stopped();
      }
      String value = write.checkedValue();
      Executor pool = context.getSystem().dispatchers().lookup(DispatcherSelector.blocking());
      var result = CompletableFuture.runAsync(() -> Database.insert(value), pool);
      context.pipeToSelf(result, (done, failure) -> new Inserted(result));
      return inserting(write, stash);
    });
  }

  private static Behavior<Command> inserting(Write write, StashBuffer<Command> stash) {
    return Behaviors.receiveMessage(command -> {
      if (command instanceof Inserted inserted) {
        inserted.result().join();
        write.acknowledge();
        return stash.unstashAll(idle(stash));
      }
      stash.stash(command);
      return Behaviors.same();
    });
  }

  /** Passes everything to a child, and ends with it. */
  private static Behavior<Command> parent(ActorContext<Command> context) {
    ActorRef<Command> child = context.spawn(blocking(), "child", DispatcherSelector.blocking());
    context.watchWith(child, new ChildStopped());
    return Behaviors.receiveMessage(command -> {
      if (command instanceof ChildStopped) {
        return Behaviors.stopped();
      }
      child.tell(command);
      return Behaviors.same();
    });
  }

  /** Queues its commands, and handles one at each tick at which the database is available. */
  private static Behavior<Command> writeBehind() {
    return Behaviors.withTimers(timers -> {
      Queue<Command> queue = new ArrayDeque<>();
      timers.startTimerAtFixedRate(new Tick(), Duration.ofMillis(10));
      return Behaviors.receiveMessage(command -> {
        if (!(command instanceof Tick)) {
          queue.add(command);
        } else if (!queue.isEmpty() && !Database.isPaused()) {
          return handle(queue.remove());
        }
        return Behaviors.same();
      });
    });
  }

  private static Behavior<Command> blocking() {
    return Behaviors.receiveMessage(Writers::handle);
  }

  private static Behavior<Command> handle(Command command) {
    if (!(command instanceof Write write)) {
      return Behaviors.stopped();
    }
    Database.insert(write.checkedValue());
    write.acknowledge();
    return Behaviors.same();
  }
}
