package io.rankmesh.internal.proc.lifecycle;

import akka.actor.ActorCell;
import akka.actor.ActorRef;
import akka.actor.ActorRefWithCell;
import akka.actor.Cell;
import akka.dispatch.Mailbox;
import java.util.List;
import java.util.Optional;
import java.util.stream.StreamSupport;

/**
 * Adapter for Akka's internal API: observes and stops local actors from other threads. The public
 * API needs the actor's cooperation, which a blocked or crashed actor cannot give. Observations are
 * not synchronized with the actor, and serve only for diagnosis.
 */
public final class ActorCells {
  private ActorCells() {}

  /** Returns the number of messages in an actor's mailbox. */
  public static int mailboxSize(ActorRef actor) {
    return cell(actor).map(Cell::numberOfMessages).orElse(0);
  }

  /** Returns whether an actor is processing a message. */
  public static boolean isBusy(ActorRef actor) {
    return started(actor).map(ActorCell::currentMessage).isPresent();
  }

  /** Returns the children of an actor. */
  public static List<ActorRef> children(ActorRef actor) {
    return started(actor)
        .map(cell -> StreamSupport.stream(cell.getChildren().spliterator(), false).toList())
        .orElse(List.of());
  }

  /** Returns the actor that a dispatcher's task runs; empty for other tasks, such as futures. */
  static Optional<ActorRef> runBy(Runnable task) {
    return task instanceof Mailbox mailbox
        ? Optional.ofNullable(mailbox.actor()).map(ActorCell::self)
        : Optional.empty();
  }

  /** Stops an actor, as its parent would. */
  static void stop(ActorRef actor) {
    cell(actor).ifPresent(Cell::stop);
  }

  private static Optional<ActorCell> started(ActorRef actor) {
    return cell(actor).filter(ActorCell.class::isInstance).map(ActorCell.class::cast);
  }

  private static Optional<Cell> cell(ActorRef actor) {
    return actor instanceof ActorRefWithCell local
        ? Optional.of(local.underlying())
        : Optional.empty();
  }
}
