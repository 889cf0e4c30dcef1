package io.rankmesh.chaos.fact;

/** An event of a run. Texts contain no tabs and no line breaks. */
public sealed interface Fact {
  /** The process of a proc has started. This is its first fact. */
  record ProcessStarted(String proc, long start) implements Fact {}

  /** An actor or program runs in this incarnation of a proc: a start and the uid of a node. */
  record Started(String instance, String proc, long start, long uid) implements Fact {}

  /** The instance is running. */
  record Beat(String instance) implements Fact {}

  /** The owner of the actor on this proc was notified of its failure. */
  record Failure(String proc, String cause) implements Fact {}

  /** The instance is about to send this message, with content of this size. */
  record Sent(MessageId message, Route route, long bytes) implements Fact {}

  /** The instance begins to handle this message. */
  record Received(String instance, MessageId message) implements Fact {}

  /** The message was returned to its sender, as certainly not delivered or as unknown. */
  record Returned(MessageId message, boolean certain, String reason) implements Fact {}

  /** The sender of this request has received the reply, with content of this size. */
  record Replied(MessageId message, long bytes) implements Fact {}

  /** This request has failed. It may have been delivered, or may still be. */
  record Unanswered(MessageId message, String reason) implements Fact {}

  /** This message, or the reply to it, has arrived with other content than was sent. */
  record Damaged(MessageId message) implements Fact {}

  /** The instance has ended normally. */
  record Ended(String instance, String reason) implements Fact {}

  /** A host or proc has obeyed a command of the control plane. */
  record Obeyed(String agent, String command, long epoch) implements Fact {}

  /** The control plane of this epoch has started, or has carried out a decision. */
  record Decided(long epoch, String text) implements Fact {}

  /**
   * A process has resumed from a pause in which nothing could stop it: it is the JVM of a node, or
   * its guard was paused, too.
   *
   * @param signalNanos how long sending the signal took. The process resumed within that time.
   */
  record Resumed(long pid, long signalNanos) implements Fact {}

  /** The control plane has published an event of a world. */
  record WorldTold(String world, String event, String text) implements Fact {}

  /** At the end of the run, the control plane knows this incarnation of a proc. */
  record Known(String proc, long start, long uid, boolean alive) implements Fact {}

  /** A rank of a job has begun this attempt. */
  record Attempted(String job, long attempt) implements Fact {}

  /** An attempt of a job has committed the checkpoint of this step. */
  record Checkpointed(String job, long attempt, long step) implements Fact {}

  /** A job has ended with this result after this many steps. */
  record Computed(String job, long steps, long result) implements Fact {}

  /** A job, a subscription or a request of the client has failed. */
  record GaveUp(String what, String reason) implements Fact {}

  /** The handle of a stopped world was used, and may have reached a later world of that name. */
  record StaleUse(String world, String operation, boolean reachedSuccessor) implements Fact {}

  /** The run has reached this milestone. */
  record Reached(Milestone milestone, String text) implements Fact {}

  /** The node of this machine has exited, although no fault has killed or stopped it. */
  record Exited(String machine, String how) implements Fact {}

  /** A process of the run that is still running at the end. */
  record Left(long pid, String command) implements Fact {}

  /** The ways to send a message. */
  enum Route {
    BY_NAME,
    CAST,
    ASK
  }

  /** The milestones of a run, in order. */
  enum Milestone {
    /** A fault has started or ended. */
    FAULT,
    /** All members answer, and restart on failure. Only a fault may cost a message from now on. */
    STEADY,
    /** A fault of the store starts in a mesh at rest. No other starts before RECOVERED. */
    STORE_FAULT,
    /** A tolerated disturbance starts in a mesh at rest. No other starts before RECOVERED. */
    TOLERATED,
    /** The lab has ended that disturbance too late, so the mesh need not have tolerated it. */
    OVERRUN,
    /** That fault has ended, and the mesh has had its time to recover. */
    RECOVERED,
    /** The control plane has answered a query. */
    ANSWERED,
    /** The last of several control plane nodes has exited, and no fault has killed them all. */
    CONTROL_PLANE_LOST,
    /** All faults have ended, and all worlds are LIVE. */
    SETTLED,
    /** The worlds were not LIVE in time. */
    UNSETTLED,
    /** The data of the control plane has been recorded. */
    REPORTED,
    /** The mesh could not be shut down. */
    NOT_SHUT_DOWN
  }
}
