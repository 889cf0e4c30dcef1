package io.rankmesh.hanging;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.AbstractBehavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.Receive;
import io.rankmesh.actor.ActorType;
import io.rankmesh.actor.ActorTypeProvider;
import io.rankmesh.actor.MeshSerializable;
import io.rankmesh.actor.SpawnContext;
import io.rankmesh.testing.Waiting;
import java.io.FileInputStream;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;

/** An actor that hangs on one rank when it is asked to. */
public final class Hanging extends AbstractBehavior<Hanging.Command> {
  public static final ActorType<Command, Params> TYPE =
      ActorType.of("hanging", Command.class, Params.class, Hanging::create);

  /** Ends the hangs in this JVM. */
  static final CountDownLatch RELEASE = new CountDownLatch(1);

  private static final long FLOOD_HANDLER_NANOS = 200_000;

  private static final ReentrantLock CACHE = new ReentrantLock();
  private static final CountDownLatch CACHE_IS_LOCKED = new CountDownLatch(1);
  private static final ReentrantLock FORGOTTEN = new ReentrantLock();
  private static final CountDownLatch OTHERS_ARE_BUSY = new CountDownLatch(7);
  private static final CountDownLatch IS_FORGOTTEN = new CountDownLatch(1);
  private static final Semaphore PERMIT = new Semaphore(1);
  private static final CountDownLatch PERMIT_IS_TAKEN = new CountDownLatch(1);

  private final int rank;
  private final Params params;

  /** Ways to hang. */
  enum Way {
    LOCK,
    FORGOTTEN_LOCK,
    FORGOTTEN_PERMIT,
    CHILD,
    THREAD,
    FILE,
    ANSWER,
    LOOP,
    MAILBOX,
    FLOOD,
    NOT_AT_ALL
  }

  /**
   * Parameters of all ranks.
   *
   * @param culprit the rank that hangs
   * @param file a file that never has any content
   */
  record Params(Way way, int culprit, String file) implements MeshSerializable {}

  sealed interface Command extends MeshSerializable {}

  record Step(ActorRef<Integer> replyTo) implements Command {}

  record Update() implements Command {}

  private Hanging(ActorContext<Command> context, int rank, Params params) {
    super(context);
    this.rank = rank;
    this.params = params;
  }

  private static Behavior<Command> create(SpawnContext where, Params params) {
    return Behaviors.setup(context -> new Hanging(context, where.rank(), params));
  }

  @Override
  public Receive<Command> createReceive() {
    return newReceiveBuilder()
        .onMessage(Update.class, update -> onUpdate())
        .onMessage(Step.class, this::onStep)
        .build();
  }

  /** In a flood, the culprit is slow, and its mailbox never gets shorter. */
  private Behavior<Command> onUpdate() {
    if (params.way() == Way.FLOOD && rank == params.culprit()) {
      LockSupport.parkNanos(FLOOD_HANDLER_NANOS);
      getContext().getSelf().tell(new Update());
    }
    return this;
  }

  private Behavior<Command> onStep(Step step) throws IOException {
    boolean isCulprit = rank == params.culprit();
    if (params.way() == Way.LOCK) {
      useCache(isCulprit);
    } else if (params.way() == Way.FORGOTTEN_LOCK) {
      forgetLock(isCulprit);
    } else if (params.way() == Way.FORGOTTEN_PERMIT) {
      forgetPermit(isCulprit);
    } else if (isCulprit) {
      switch (params.way()) {
        case CHILD -> {
          getContext().spawn(Behaviors.receiveMessage(Hanging::load), "loader").tell(step);
          return this;
        }
        case THREAD -> {
          Thread thread = new Thread(Hanging::refreshCache, "loader");
          thread.setDaemon(true);
          thread.start();
          return this;
        }
        case FILE -> readFile();
        case LOOP -> iterate();
        case MAILBOX -> Waiting.await(RELEASE);
        case ANSWER -> {
          return this; // forgets to answer
        }
        default -> {}
      }
    }
    step.replyTo().tell(rank);
    return this;
  }

  private static void useCache(boolean isCulprit) {
    if (!isCulprit) {
      Waiting.await(CACHE_IS_LOCKED);
    }
    CACHE.lock();
    try {
      if (isCulprit) {
        CACHE_IS_LOCKED.countDown();
        refreshCache();
      }
    } finally {
      CACHE.unlock();
    }
  }

  /** The culprit returns with the lock, for which all others wait. */
  private static void forgetLock(boolean isCulprit) {
    if (isCulprit) {
      Waiting.await(OTHERS_ARE_BUSY); // so that none of them gets the thread of the culprit
      FORGOTTEN.lock();
      IS_FORGOTTEN.countDown();
    } else {
      OTHERS_ARE_BUSY.countDown();
      Waiting.await(IS_FORGOTTEN);
      Waiting.until("the lock", () -> RELEASE.getCount() == 0 || lock(FORGOTTEN));
    }
  }

  private static boolean lock(ReentrantLock lock) {
    try {
      return lock.tryLock(1, TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }

  /** The culprit answers, but keeps the permit for which all others wait. */
  private static void forgetPermit(boolean isCulprit) {
    if (isCulprit) {
      PERMIT.acquireUninterruptibly();
      PERMIT_IS_TAKEN.countDown();
    } else {
      Waiting.await(PERMIT_IS_TAKEN);
      Waiting.until("the permit", () -> RELEASE.getCount() == 0 || acquirePermit());
    }
  }

  private static boolean acquirePermit() {
    try {
      return PERMIT.tryAcquire(1, TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }

  private static Behavior<Step> load(Step step) {
    refreshCache();
    return Behaviors.stopped();
  }

  private static void refreshCache() {
    Waiting.await(RELEASE);
  }

  private void readFile() throws IOException {
    try (FileInputStream in = new FileInputStream(params.file())) {
      in.read();
    }
  }

  private static double iterate() {
    double x = 1;
    while (RELEASE.getCount() > 0) {
      x = Math.sqrt(x + 1);
    }
    return x;
  }

  /** Registers the type on each proc with this class path. */
  public static final class Provider implements ActorTypeProvider {
    @Override
    public List<ActorType<?, ?>> actorTypes() {
      return List.of(TYPE);
    }
  }
}
