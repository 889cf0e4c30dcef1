package io.rankmesh;

import akka.Done;
import akka.NotUsed;
import akka.actor.typed.ActorRef;
import akka.stream.javadsl.Flow;
import akka.stream.javadsl.Keep;
import akka.stream.javadsl.Sink;
import io.rankmesh.actor.FailureKind;
import io.rankmesh.actor.StatusMesh;
import io.rankmesh.actor.Undeliverable;
import io.rankmesh.actor.UndeliverableException;
import io.rankmesh.actor.UndeliverableReason;
import io.rankmesh.internal.ask.ActorCalls;
import io.rankmesh.internal.ask.AskMessages;
import io.rankmesh.internal.ask.AskTimeout;
import io.rankmesh.internal.ask.Recipients;
import io.rankmesh.internal.cast.Caster;
import io.rankmesh.internal.cast.Caster.Group;
import io.rankmesh.internal.cast.SentCast;
import io.rankmesh.internal.client.WorldClient;
import io.rankmesh.internal.link.Links;
import io.rankmesh.internal.supervision.MemberSpawner;
import io.rankmesh.internal.supervision.SupervisorHandle;
import io.rankmesh.topology.Selection;
import io.rankmesh.topology.Shape;
import io.rankmesh.topology.Slice;
import io.rankmesh.topology.ValueMesh;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.Supplier;

/**
 * A group of actors of the same type and name, one on each rank of a world or slice. Thread-safe.
 *
 * <pre>{@code
 * greeters.cast(new Stop()); // to every rank
 * greeters.at(3).cast(new Stop()); // to rank 3
 * Gathered<Greeting> replies =
 *     greeters.ask(Greeting.class, replyTo -> new Greet("Ann", replyTo)).gather().join();
 * }</pre>
 *
 * <p>Each member receives a cast message once. Messages that one thread casts through a mesh and
 * its slices arrive in order. A message that cannot be delivered to a member is returned ({@link
 * #onReturned}); the other members still receive it. {@link #cast} does not wait, so a sender that
 * outpaces the members fills their queues. {@link #deliver}, {@link #sink} and {@link #flow}
 * provide back-pressure.
 *
 * <p>During a planned restart, move or drain, a member finishes its mailbox. Later messages are
 * returned as {@link UndeliverableReason.ProcLost} with {@code isPlanned}, and asks fail with
 * {@link FailureKind#STOPPED_ON_REQUEST}, until the member has been {@linkplain #onReplaced
 * restarted}.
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

  /**
   * State that a mesh shares with all its slices.
   *
   * @param returnHandlers the handlers of a {@link World} object for returned messages, by actor
   *     name
   */
  record Shared(
      String name,
      Slice whole,
      Caster caster,
      Map<String, Consumer<Undeliverable>> returnHandlers,
      Optional<Owned> owned) {}

  /** State that exists only on the node that owns the actor mesh. */
  record Owned(MemberSpawner spawner, SupervisorHandle supervisor) {}

  ActorMesh(WorldClient world, Shared shared, Slice slice) {
    this.world = world;
    this.shared = shared;
    this.slice = slice;
    this.members = world.members(shared.name(), slice);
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
   * @throws IllegalArgumentException if no proc has the label, or if the matching members do not
   *     form a slice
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
   * Returns a reference to the member at one rank, for use with Akka's own API. Messages to this
   * reference are delivered at most once, and are not ordered with casts.
   *
   * <p>To another node, such a message must fit into an Artery frame, 256 KiB by default. Akka
   * drops a larger one and logs the error "Failed to serialize oversized message". Use {@code
   * at(rank).cast(message)} instead, which has no such limit.
   */
  public ActorRef<M> member(int rank) {
    return world.actor(slice.baseRank(rank), shared.name());
  }

  /**
   * Sends one message to every member. Members on this node receive the message object itself.
   * Members on another node share one deserialized copy.
   *
   * @throws IllegalArgumentException if no serializer is bound for the class of the message, or if
   *     it exceeds {@code mesh.max-message-size}
   */
  public void cast(M message) {
    shared.caster().cast(members.get(), message);
  }

  /**
   * Casts a message and returns its outcome. A returned message is also passed to {@link
   * #onReturned}, so it is not lost if the future is ignored.
   *
   * <p>The future completes on Akka's default dispatcher. It has no timeout, because the message
   * may wait in the mailbox of a busy member. A node acknowledges the casts to an actor mesh in
   * order, so the future also waits for earlier casts to other members on the same nodes.
   * Cancelling it does not withdraw the message.
   *
   * @return completes when every member has begun to handle the message. Fails with {@link
   *     UndeliverableException} when all members have an outcome and the message was returned for
   *     any of them, and with IllegalStateException if the ActorSystem terminates first.
   * @throws IllegalArgumentException as {@link #cast}
   */
  public CompletableFuture<Done> deliver(M message) {
    return shared.caster().deliver(members.get(), message).outcome();
  }

  /**
   * Sends each member its own message.
   *
   * @param messageOf creates the message for a rank
   * @throws IllegalArgumentException as {@link #cast}; no message is sent in this case
   */
  public void scatter(IntFunction<M> messageOf) {
    shared.caster().scatter(members.get(), base -> messageOf.apply(slice.rankOf(base)));
  }

  /**
   * Scatters messages as {@link #scatter} does, and returns their outcome as {@link #deliver} does.
   */
  public CompletableFuture<Done> deliverEach(IntFunction<M> messageOf) {
    return shared
        .caster()
        .deliverEach(members.get(), base -> messageOf.apply(slice.rankOf(base)))
        .outcome();
  }

  /**
   * Returns a sink that casts each element, in order, at the pace of the slowest member.
   *
   * <p>The sink applies back-pressure while a member has not begun to handle 8192 elements or 4
   * MiB, or less with lower limits in {@code mesh.link}. Elements of any size can be sent; a larger
   * one is the last in flight.
   *
   * @return materializes a future that completes when every member has begun to handle the last
   *     element. It fails like {@link #deliver} as soon as one element does, which cancels the
   *     stream; later elements may already have been cast. With a resuming supervision strategy,
   *     the stream continues instead.
   */
  public <T extends M> Sink<T, CompletionStage<Done>> sink() {
    return window()
        .<T, Done>flow(
            message -> {
              SentCast sent = shared.caster().deliver(members.get(), message);
              return new StreamWindow.Sent<>(sent.sizeBytes(), sent.outcome());
            })
        .toMat(Sink.ignore(), Keep.right());
  }

  /**
   * Returns a flow that asks every member for each element, and emits the replies in the order of
   * the elements. Each ask has the {@linkplain Ask#within default timeout}.
   *
   * <p>The stream fails with {@link MeshException} if a member does not reply. With a resuming
   * supervision strategy, the element is dropped instead.
   *
   * @param parallelism maximum number of outstanding asks, at least 1. There are fewer if the
   *     requests exceed the limits of a {@link #sink}. The size of replies is not known in advance:
   *     this many must fit into {@code mesh.link.advanced.queue-bytes} on the nodes of the members.
   * @param replies type of the replies
   * @param message creates the request from an element and the {@code replyTo} reference
   */
  public <I, R> Flow<I, ValueMesh<R>, NotUsed> flow(
      int parallelism, Class<R> replies, BiFunction<I, ActorRef<R>, M> message) {
    return askEachElement(parallelism, defaultTimeout(), replies, message);
  }

  /**
   * Returns a {@linkplain #flow(int, Class, BiFunction) flow} with this timeout for each ask.
   *
   * @param timeout as in {@link Ask#within}; includes the time for which a request waits behind
   *     earlier ones
   */
  public <I, R> Flow<I, ValueMesh<R>, NotUsed> flow(
      int parallelism, Duration timeout, Class<R> replies, BiFunction<I, ActorRef<R>, M> message) {
    return askEachElement(parallelism, AskTimeout.fixed(timeout), replies, message);
  }

  private <I, R> Flow<I, ValueMesh<R>, NotUsed> askEachElement(
      int parallelism,
      AskTimeout timeout,
      Class<R> replies,
      BiFunction<I, ActorRef<R>, M> message) {
    return window()
        .atMost(parallelism)
        .flow(
            (I element) ->
                askAsElement(
                    new AskMessages.OfAll<>(replies, replyTo -> message.apply(element, replyTo)),
                    timeout));
  }

  private <R> StreamWindow.Sent<ValueMesh<R>> askAsElement(
      AskMessages<M, R> request, AskTimeout timeout) {
    AtomicLong sizeBytes = new AtomicLong();
    CompletableFuture<Gathered<R>> replies =
        new Ask<>(
                this,
                new AskMessages.Measured<>(request, sizeBytes::set),
                timeout,
                Optional.empty())
            .gather();
    return new StreamWindow.Sent<>(sizeBytes.get(), replies.thenApply(Gathered::valuesOrThrow));
  }

  private StreamWindow window() {
    return StreamWindow.of(Links.get(world.controlPlaneClient().system()).settings());
  }

  /**
   * Sets the handler for undeliverable messages. It is called once for each message and member,
   * with the reason. By default, undeliverable messages are logged as warnings, at a limited rate.
   *
   * <p>The handler replaces the previous one. It applies to all handles to actors of this name that
   * come from the same {@link World} object, including slices.
   *
   * @param consumer called on any thread; must not block
   */
  public void onReturned(Consumer<Undeliverable> consumer) {
    shared.returnHandlers().put(name(), consumer);
  }

  /**
   * Prepares a request to every member. The {@link Ask} determines how replies are collected.
   *
   * <p>If the message is a record with {@code replyTo} as a component, one copy is sent to each
   * node. Otherwise a separate message is created and sent for each member.
   *
   * @param replies type of the replies
   * @param message creates the message; its argument is the {@code replyTo} reference
   */
  public <R> Ask<R> ask(Class<R> replies, Function<ActorRef<R>, M> message) {
    return newAsk(new AskMessages.OfAll<>(replies, message));
  }

  /**
   * Prepares a request with a separate message for each member.
   *
   * @param replies type of the replies
   * @param message creates the message for a rank and a {@code replyTo} reference
   */
  public <R> Ask<R> askEach(Class<R> replies, BiFunction<Integer, ActorRef<R>, M> message) {
    return newAsk(new AskMessages.OfEach<>(replies, message));
  }

  private <R> Ask<R> newAsk(AskMessages<M, R> messages) {
    return new Ask<>(this, messages, defaultTimeout(), Optional.empty());
  }

  private AskTimeout defaultTimeout() {
    return new AskTimeout(world.settings().askTimeout(), world.settings().timeoutPerMib());
  }

  Recipients recipients() {
    return Recipients.of(members.get());
  }

  WorldClient world() {
    return world;
  }

  /**
   * Returns the status of each member as reported by its proc, such as {@code ranks 0-46 Running,
   * rank 47 Failed: ...}. The status is Timeout if the proc does not reply within {@code
   * mesh.client.inspect-timeout}.
   */
  public CompletableFuture<StatusMesh> status() {
    return new ActorCalls(world, name()).status(slice.baseRanks());
  }

  /**
   * Stops the members and completes when the outcome for each member is known. Members first handle
   * the messages that the caller has sent before. Those that have not stopped within {@code
   * mesh.client.stop-timeout} are interrupted, and their remaining messages are returned. A member
   * that ignores the interrupt keeps running and is reported as such.
   *
   * @return the outcome for each member
   */
  public CompletableFuture<StopReport> stop() {
    CompletableFuture<StopReport> stopped =
        new ActorCalls(world, name(), shared.owned().flatMap(owned -> owned.spawner().spawnId()))
            .stopReport(slice.baseRanks(), world.settings().stopTimeout());
    return shared.owned().isPresent() && slice.equals(shared.whole())
        ? supervisor().stopsBy(stopped)
        : stopped;
  }

  /**
   * Completes when the actor mesh has failed according to its {@link FailurePolicy} and all members
   * have been stopped. Never completes if it stops normally.
   *
   * @return fails with {@link MeshException} if the ActorSystem terminates first
   * @throws IllegalStateException if this handle is from {@link WorldSlice#actors}
   */
  public CompletableFuture<MeshFailure> whenFailed() {
    return supervisor().failure().copy();
  }

  /**
   * Calls the listener once per member failure, starting with past failures.
   *
   * @param listener called on an actor's thread; must not block
   * @throws IllegalStateException if this handle is from {@link WorldSlice#actors}
   */
  public void onFailure(Consumer<MemberFailure> listener) {
    supervisor().onFailure(listener);
  }

  /**
   * Returns the failures of the members that have not been restarted. After {@link
   * WorldSlice#whenRunning}, they include each member whose proc was replaced after a failure, and
   * those that restart after a planned change are running. The listeners of {@link #onFailure} and
   * {@link #onReplaced} are called before the future completes.
   *
   * @return empty if the actor mesh has terminated; see {@link #whenFailed}
   * @throws IllegalStateException if this handle is from {@link WorldSlice#actors}
   */
  public CompletableFuture<List<MemberFailure>> failures() {
    return supervisor().failures(owned().spawner().world().watch());
  }

  /**
   * Calls the listener each time a member has been restarted, after a failure or a planned change
   * ({@link FailurePolicy#REPLACE_RANK}). The new member has no state, and the messages of other
   * senders may reach it before those of the listener.
   *
   * <pre>{@code
   * workers.onReplaced(replaced -> workers.at(replaced.rank()).cast(new Init(state)));
   * }</pre>
   *
   * <p>Add the listener right after the spawn, because earlier replacements are not reported.
   *
   * @param listener called on an actor's thread; must not block. An exception is only logged.
   * @throws IllegalStateException if this handle is from {@link WorldSlice#actors}
   */
  public void onReplaced(Consumer<MemberReplacement> listener) {
    supervisor().onReplaced(listener);
  }

  /**
   * Returns a reference that terminates together with this actor mesh, for use with {@code
   * context.watch(mesh.lifecycleRef())}. A watcher that does not handle the {@code Terminated}
   * signal fails as well, which escalates a member's failure from owner to owner.
   *
   * @throws IllegalStateException if this handle is from {@link WorldSlice#actors}
   */
  public ActorRef<?> lifecycleRef() {
    return supervisor().ref();
  }

  private SupervisorHandle supervisor() {
    return owned().supervisor();
  }

  private Owned owned() {
    return shared
        .owned()
        .orElseThrow(
            () ->
                new IllegalStateException(
                    this
                        + ": only the node that spawned an actor mesh is notified of its failures"));
  }

  @Override
  public String toString() {
    return world.id() + (slice.isAll() ? "" : "[" + slice + "]") + "." + name();
  }
}
