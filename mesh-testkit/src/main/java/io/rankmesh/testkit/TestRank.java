package io.rankmesh.testkit;

import akka.Done;
import akka.actor.typed.ActorRef;
import io.rankmesh.actor.ActorRuntime;
import io.rankmesh.actor.ActorRuntime.PeerProgress;
import io.rankmesh.actor.CastPoint;
import io.rankmesh.actor.Ports;
import io.rankmesh.actor.SpawnContext;
import io.rankmesh.actor.Undeliverable;
import io.rankmesh.internal.code.ProgramFiles;
import io.rankmesh.topology.ActorId;
import io.rankmesh.topology.Labels;
import io.rankmesh.topology.PortId;
import io.rankmesh.topology.Shape;
import io.rankmesh.topology.Slice;
import io.rankmesh.topology.WorldId;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A rank without a mesh, for unit tests of one actor with Akka's {@code BehaviorTestKit}. Records
 * what the actor sends by name, and can simulate a cast.
 *
 * <pre>{@code
 * TestRank rank = TestRank.of("rack=2,gpu=4", 5);
 * BehaviorTestKit<Message> actor = BehaviorTestKit.create(Counter.create(rank.context(), params));
 * rank.cast("gpu=1", () -> actor.run(message));
 * }</pre>
 *
 * <p>{@link ActorRuntime#runBlocking} starts a daemon thread, which only its future can cancel.
 * Such code may send messages; otherwise, a TestRank is not thread-safe.
 */
public final class TestRank {
  private static final Logger LOG = LoggerFactory.getLogger(TestRank.class);

  private final SpawnContext context;
  private final List<Sent> sent = Collections.synchronizedList(new ArrayList<>());
  private final List<Supplier<PeerProgress>> reports = new CopyOnWriteArrayList<>();
  private final List<String> checkpoints = new CopyOnWriteArrayList<>();
  private Optional<CastPoint> currentCast = Optional.empty();

  /** A message that the actor has sent by name. */
  public record Sent(PortId destination, Object message) {}

  private TestRank(Shape shape, int rank) {
    ActorId actor = new WorldId("test").proc(rank).actor("actor", 0);
    this.context =
        new SpawnContext(
            actor, shape, Slice.all(shape), rank, 1, new RecordingPorts(), new ThreadRuntime());
  }

  /**
   * Creates a rank of the world {@code test} for the actor {@code actor}. All ranks count as being
   * on one host.
   *
   * @param shape shape of the world, such as {@code rack=2,gpu=4}
   * @throws IndexOutOfBoundsException if the world has no such rank
   */
  public static TestRank of(String shape, int rank) {
    Shape parsed = Shape.parse(shape);
    parsed.point(rank);
    return new TestRank(parsed, rank);
  }

  /** Returns the context to create the behaviour with. */
  public SpawnContext context() {
    return context;
  }

  /**
   * Simulates a cast: during {@code handling}, {@link SpawnContext#currentCast} returns the
   * position of this rank among the recipients.
   *
   * @param slice the ranks that receive the cast, such as {@code gpu=0..4:2}; all ranks if empty
   * @param handling passes the message to the actor
   * @throws IllegalArgumentException if the slice does not contain this rank
   */
  public void cast(String slice, Runnable handling) {
    Slice recipients = Slice.parse(context.shape(), slice);
    if (!recipients.contains(context.rank())) {
      throw new IllegalArgumentException(
          "%s is at %s and does not receive a cast to %s"
              .formatted(context.actor(), context.point(), slice));
    }
    currentCast = Optional.of(new CastPoint(recipients, recipients.rankOf(context.rank())));
    try {
      handling.run();
    } finally {
      currentCast = Optional.empty();
    }
  }

  /** Returns the messages that the actor has sent by name so far. */
  public List<Sent> sent() {
    return List.copyOf(sent);
  }

  /** Returns what the actor currently reports with {@link ActorRuntime#reportProgress}. */
  public List<PeerProgress> progress() {
    return reports.stream().map(Supplier::get).toList();
  }

  /** Returns all that the actor has passed to {@link ActorRuntime#reportCheckpoint} so far. */
  public List<String> checkpoints() {
    return List.copyOf(checkpoints);
  }

  private final class ThreadRuntime implements ActorRuntime {
    @Override
    public Future<?> runBlocking(String task, Supplier<Optional<String>> detail, Runnable code) {
      FutureTask<Void> result =
          new FutureTask<>(code, null) {
            @Override
            protected void setException(Throwable failure) {
              if (!isCancelled()) {
                LOG.error("{}: {} failed", context.actor(), task, failure);
              }
              super.setException(failure);
            }
          };
      Thread thread = new Thread(result, context.actor() + ": " + task);
      thread.setDaemon(true);
      thread.start();
      return result;
    }

    @Override
    public Runnable reportProgress(Supplier<PeerProgress> progress) {
      // A new object, because the same supplier may be added twice.
      Supplier<PeerProgress> report = () -> progress.get();
      reports.add(report);
      return () -> reports.remove(report);
    }

    @Override
    public void reportCheckpoint(String checkpoint) {
      checkpoints.add(checkpoint);
    }

    @Override
    public Path file(String name) {
      return ProgramFiles.find(context.actor().owner(), Map.of(), name);
    }
  }

  private final class RecordingPorts implements Ports {
    private long opened = PortId.INBOX;

    @Override
    public ActorId id() {
      return context.actor();
    }

    @Override
    public void send(PortId destination, Object message) {
      sent.add(new Sent(destination, message));
    }

    @Override
    public void send(PortId destination, Object message, Labels headers) {
      send(destination, message);
    }

    @Override
    public CompletableFuture<Done> deliver(PortId destination, Object message) {
      send(destination, message);
      return CompletableFuture.completedFuture(Done.getInstance());
    }

    @Override
    public <M> PortId open(Class<M> messages, ActorRef<M> receiver) {
      opened++;
      return id().port(opened);
    }

    @Override
    public void close(PortId port) {}

    @Override
    public void onReturned(ActorRef<Undeliverable> receiver) {}

    @Override
    public Optional<CastPoint> currentCast() {
      return currentCast;
    }

    @Override
    public Labels currentHeaders() {
      return Labels.none();
    }
  }
}
