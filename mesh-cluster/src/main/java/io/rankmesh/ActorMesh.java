package io.rankmesh;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import io.rankmesh.actor.StatusMesh;
import io.rankmesh.actor.Undeliverable;
import io.rankmesh.internal.ask.ActorCalls;
import io.rankmesh.internal.ask.AskMessages;
import io.rankmesh.internal.ask.GatherActor;
import io.rankmesh.internal.ask.OutstandingRequests;
import io.rankmesh.internal.ask.Recipients;
import io.rankmesh.internal.cast.Caster;
import io.rankmesh.internal.cast.Caster.Group;
import io.rankmesh.internal.cast.Casts;
import io.rankmesh.internal.client.WorldClient;
import io.rankmesh.internal.supervision.MemberSpawner;
import io.rankmesh.internal.supervision.MeshSupervisor;
import io.rankmesh.topology.Selection;
import io.rankmesh.topology.Shape;
import io.rankmesh.topology.Slice;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.Supplier;

/**
 * The same actor on every rank of a world, or on every rank of a slice. Thread-safe.
 *
 * <pre>{@code
 * greeters.cast(new Stop()); // to every rank
 * greeters.at(3).cast(new Stop()); // to rank 3
 * Gathered<Greeting> answers =
 *     greeters.ask(Greeting.class, replyTo -> new Greet("Ann", replyTo)).gather().join();
 * }</pre>
 *
 * <p>Each member receives a cast message once. Messages that one thread casts through a mesh and
 * its slices arrive in order. A message that cannot be delivered to a member is returned ({@link
 * #onReturned}); the other members still receive it.
 *
 * <p>Indices and ranks are relative to this mesh or slice: ranks are 0 to {@link #size} - 1, in
 * row-major order of its {@link #shape}.
 *
 * @param <M> type of the messages that the members accept
 */
public final class ActorMesh<M> {
  private final WorldClient world;
  private final Shared shared;
  private final Slice slice;
  private final Supplier<Group> members;

  /** State that a mesh shares with all its slices. */
  record Shared(String name, Slice whole, Sender sender, Optional<Owned> owned) {}

  /** What only the node has that has spawned the mesh. */
  record Owned(MemberSpawner spawner, MeshSupervisor.Handle supervisor) {}

  /** Sends messages to the actors of one name. */
  static final class Sender {
    private final Caster caster;
    private final OutstandingRequests outstanding;
    private volatile Consumer<Undeliverable> onReturned;

    Sender(ActorSystem<?> system, int worldSize) {
      this.outstanding = new OutstandingRequests(worldSize);
      this.onReturned =
          message ->
              system
                  .log()
                  .warn(
                      "{}: a message was returned: {}",
                      message.destination().owner(),
                      message.reason());
      this.caster =
          Casts.get(system)
              .caster(returned -> returned.undeliverables().forEach(one -> onReturned.accept(one)));
    }
  }

  ActorMesh(WorldClient world, Shared shared, Slice slice) {
    this.world = world;
    this.shared = shared;
    this.slice = slice;
    this.members = world.group(placement -> placement.group(shared.name(), slice));
  }

  /** Returns the name of the actor on each rank. */
  public String name() {
    return shared.name();
  }

  public Shape shape() {
    return slice.shape();
  }

  /** Returns the part of the world that this mesh covers. */
  public Slice slice() {
    return slice;
  }

  /** Returns the number of members. */
  public int size() {
    return slice.size();
  }

  /**
   * Returns the members at one index of a dimension.
   *
   * @throws IllegalArgumentException if the dimension or index does not exist
   */
  public ActorMesh<M> slice(String dimension, int index) {
    return slice(dimension, Selection.at(index));
  }

  /**
   * Returns the members at the selected indices of a dimension.
   *
   * @throws IllegalArgumentException if the dimension or an index does not exist
   */
  public ActorMesh<M> slice(String dimension, Selection positions) {
    return new ActorMesh<>(world, shared, slice.select(dimension, positions));
  }

  /**
   * Returns the members whose procs have a label, as {@link WorldSlice#withLabel} does.
   *
   * @throws IllegalArgumentException if no proc has the label, or if these members are no slice
   */
  public ActorMesh<M> withLabel(String key, String value) {
    return new ActorMesh<>(world, shared, world.placement().withLabel(slice, key, value));
  }

  /**
   * Returns a slice with the member at one rank.
   *
   * @throws IndexOutOfBoundsException if the rank is not in 0 to {@link #size} - 1
   */
  public ActorMesh<M> at(int rank) {
    return new ActorMesh<>(world, shared, Slice.ofRank(world.shape(), slice.baseRank(rank)));
  }

  /**
   * Returns the member with the fewest unanswered questions. Counts only questions to a single
   * member that were sent through the same {@link World} object.
   */
  public ActorMesh<M> leastBusy() {
    return at(shared.sender().outstanding.least(slice));
  }

  /**
   * Returns a reference to the member at one rank, for use with Akka's own API. Messages to this
   * reference are delivered at most once, and are not ordered with casts.
   */
  public ActorRef<M> member(int rank) {
    return world.actor(slice.baseRank(rank), shared.name());
  }

  /**
   * Sends one message to every member. Members on this node receive the message object itself.
   * Members on another node share one deserialized copy.
   *
   * @throws IllegalArgumentException if no serializer is bound for the class of the message
   */
  public void cast(M message) {
    castAny(message);
  }

  void castAny(Object message) {
    shared.sender().caster.cast(members.get(), message);
  }

  /**
   * Sends each member its own message.
   *
   * @param messageOf creates the message for a rank
   * @throws IllegalArgumentException if no serializer is bound for the class of a message
   */
  public void scatter(IntFunction<M> messageOf) {
    shared.sender().caster.scatter(members.get(), base -> messageOf.apply(slice.rankOf(base)));
  }

  /**
   * Sets the consumer of undeliverable messages. It is called once for each message and member,
   * with the reason. By default, undeliverable messages are logged as warnings.
   *
   * <p>The consumer replaces the previous one. It applies to all handles to actors of this name
   * that come from the same {@link World} object, including slices.
   *
   * @param consumer called on any thread; must not block
   */
  public void onReturned(Consumer<Undeliverable> consumer) {
    shared.sender().onReturned = consumer;
  }

  /**
   * Creates a question to every member. The {@link Ask} determines how answers are collected.
   *
   * <p>If the message is a record with {@code replyTo} as a component, one copy is sent to each
   * node. Otherwise a separate message is created and sent for each member.
   *
   * @param replies type of the answers
   * @param message creates the message; its argument is the {@code replyTo} reference for answers
   */
  public <R> Ask<R> ask(Class<R> replies, Function<ActorRef<R>, M> message) {
    return question(new AskMessages.OfAll<>(replies, message));
  }

  /**
   * Creates a question with a separate message for each member.
   *
   * @param replies type of the answers
   * @param message creates the message for a rank and a {@code replyTo} reference
   */
  public <R> Ask<R> askEach(Class<R> replies, BiFunction<Integer, ActorRef<R>, M> message) {
    return question(new AskMessages.OfEach<>(replies, message));
  }

  private <R> Ask<R> question(AskMessages<M, R> inquiry) {
    Duration timeout = world.settings().askTimeout();
    return new Ask<>(this, inquiry, timeout, timeout);
  }

  <R, T> CompletableFuture<T> ask(GatherActor.Request<R, T> request) {
    return shared.sender().outstanding.during(slice, () -> GatherActor.ask(world, request));
  }

  Recipients recipients() {
    return Recipients.of(members.get());
  }

  WorldClient world() {
    return world;
  }

  /**
   * Returns the status of each member as reported by its proc, such as {@code ranks 0-46 Running,
   * rank 47 Failed: ...}. The status is Timeout if the proc does not answer within {@code
   * mesh.client.inspect-timeout}.
   */
  public CompletableFuture<StatusMesh> status() {
    return new ActorCalls(world, name()).status(slice.baseRanks());
  }

  /**
   * Stops the members and completes when the outcome for each member is known. Members that do not
   * stop within {@code mesh.client.stop-timeout} are interrupted. A member that ignores the
   * interrupt continues to run, and is reported as such.
   *
   * @return the outcome for each member
   */
  public CompletableFuture<StopReport> stop() {
    CompletableFuture<StopReport> stopped =
        new ActorCalls(world, name(), shared.owned().flatMap(owned -> owned.spawner().owner()))
            .stopReport(slice.baseRanks(), world.settings().stopTimeout());
    return shared.owned().isPresent() && slice.equals(shared.whole())
        ? supervisor().stopsBy(stopped)
        : stopped;
  }

  /**
   * Lets this mesh follow its world, whose size has changed ({@link World#resize}). Starts the
   * actor on each rank that has none yet, with the same parameters. The name of the mesh, its
   * {@link Ownership} and its listeners stay the same. Members on removed ranks have ended already,
   * which is no failure.
   *
   * <pre>{@code
   * World bigger = world.resize("host", 4).join();
   * greeters = greeters.resize(bigger).join();
   * }</pre>
   *
   * <p>This object keeps its members, and so do its casts and questions.
   *
   * @param resized the world of this mesh with its new shape
   * @return the mesh on all ranks of {@code resized}; fails with {@link MeshException} if the actor
   *     can't be started on a rank or the mesh has ended
   * @throws IllegalArgumentException if {@code resized} is another world
   * @throws IllegalStateException if the mesh has only some ranks of its world, or if this node
   *     does not own it, because another node or application spawned it
   */
  public CompletableFuture<ActorMesh<M>> resize(World resized) {
    if (!resized.id().equals(world.id())) {
      throw new IllegalArgumentException(this + ": it can't follow " + resized);
    }
    if (!shared.whole().isAll()) {
      throw new IllegalStateException(
          this + ": it has only some ranks of its world; spawn another mesh on the new ranks");
    }
    Owned owned = owned();
    MemberSpawner spawner = owned.spawner().in(resized.client());
    return spawner
        .resize(owned.supervisor())
        .thenApply(
            done -> resized.mesh(name(), Optional.of(new Owned(spawner, owned.supervisor()))));
  }

  /**
   * Completes when the mesh has failed according to its {@link FailurePolicy} and all members have
   * been stopped. Never completes if the mesh ends normally.
   *
   * @return fails with {@link MeshException} if the ActorSystem terminates first
   * @throws IllegalStateException if this node does not own the mesh, because another node or
   *     application spawned it
   */
  public CompletableFuture<MeshFailure> whenFailed() {
    return supervisor().failure().copy();
  }

  /**
   * Calls the listener once per member failure, starting with past failures.
   *
   * @param listener called on an actor's thread; must not block
   * @throws IllegalStateException if this node does not own the mesh, because another node or
   *     application spawned it
   */
  public void onFailure(Consumer<MemberFailure> listener) {
    supervisor().onFailure(listener);
  }

  /**
   * Calls the listener each time a failed member has been started again ({@link
   * FailurePolicy#REPLACE_RANK}). Earlier replacements are not reported. The new member can already
   * be reached by casts and questions.
   *
   * @param listener called on an actor's thread; must not block. The listener may cast state that
   *     the new member needs.
   * @throws IllegalStateException if this node does not own the mesh, because another node or
   *     application spawned it
   */
  public void onReplaced(Consumer<MemberReplacement> listener) {
    supervisor().onReplaced(listener);
  }

  /**
   * Returns a reference that terminates when the mesh ends. An actor can watch it: {@code
   * context.watch(mesh.lifecycleRef())}. An actor that watches it without handling its termination
   * fails as well, so that the failure of a member propagates from owner to owner.
   *
   * @throws IllegalStateException if this node does not own the mesh, because another node or
   *     application spawned it
   */
  public ActorRef<?> lifecycleRef() {
    return supervisor().ref();
  }

  private MeshSupervisor.Handle supervisor() {
    return owned().supervisor();
  }

  private Owned owned() {
    return shared
        .owned()
        .orElseThrow(
            () ->
                new IllegalStateException(
                    this + ": only the node that has spawned a mesh is notified of its failures"));
  }

  @Override
  public String toString() {
    return world.id() + (slice.isAll() ? "" : "[" + slice + "]") + "." + name();
  }
}
