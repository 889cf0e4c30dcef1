package io.rankmesh;

import io.rankmesh.internal.ask.Affinity;
import io.rankmesh.internal.ask.AskMessages;
import io.rankmesh.internal.ask.AskTelemetry;
import io.rankmesh.internal.ask.AskTimeout;
import io.rankmesh.internal.ask.Fanout;
import io.rankmesh.internal.ask.Gather;
import io.rankmesh.internal.ask.RepeatableMessages;
import io.rankmesh.internal.ask.ReplySink;
import io.rankmesh.internal.ask.TerminationSink;
import io.rankmesh.internal.client.ClientSettings;
import io.rankmesh.internal.concurrent.Callbacks;
import io.rankmesh.internal.messaging.Receivers;
import io.rankmesh.internal.messaging.SessionHeader;
import io.rankmesh.internal.messaging.shedding.LaterAsks;
import io.rankmesh.internal.proc.lifecycle.LocalProcs;
import io.rankmesh.internal.service.EarlyMessages;
import io.rankmesh.internal.service.ReplicaBroadcast;
import io.rankmesh.internal.service.ReplicaRead;
import io.rankmesh.internal.service.ServiceClient;
import io.rankmesh.internal.service.ShardReceivers;
import io.rankmesh.internal.telemetry.Trace;
import io.rankmesh.topology.ActorId;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;

/** Sends an {@link Ask} to the current receivers of its mesh. */
final class AskSender<R> {
  private final ActorMesh<?> mesh;
  private final AskMessages<?, R> messages;
  private final AskOptions options;
  private final AskTimeout timeout;
  private final Optional<SessionHeader> header;

  AskSender(ActorMesh<?> mesh, AskMessages<?, R> messages, AskOptions options) {
    this.mesh = mesh;
    this.messages = messages;
    this.options = options;
    Optional<AskTimeout> ofSession =
        options.session().flatMap(session -> session.state.timeoutInsteadOf(options.timeout()));
    ClientSettings settings = mesh.world().settings();
    this.timeout =
        ofSession
            .or(options::timeout)
            .orElseGet(() -> new AskTimeout(settings.askTimeout(), settings.timeoutPerMib()));
    this.header =
        options
            .session()
            .map(it -> it.state.header(it.priority, it.key, ofSession.isPresent(), laterAsks()));
  }

  /** How the requests go out, and where their replies go. */
  private record Route<R, T>(Fanout fanout, ReplySink<R, T> sink) {}

  /** Chooses the route, given the receivers and a function that adds the telemetry to a sink. */
  private interface Routing<R, T> {
    Route<R, T> to(Receivers receivers, UnaryOperator<ReplySink<R, T>> observed);
  }

  /** Gives the sink one result for each rank or shard. */
  <T> CompletableFuture<T> send(ReplySink<R, T> replies) {
    ReplySink<R, T> result = new TerminationSink<>(mesh.world().lifetime(), replies);
    return send((receivers, observed) -> {
      if (mesh.shards.isEmpty()) {
        return new Route<>(Fanout.ALL, observed.apply(result));
      }
      ReplySink<R, T> sink = mesh.shards.get().namingShards(observed.apply(result));
      if (options.isReplicaRead()) {
        ServiceClient service = mesh.shards.get().service();
        ReplicaRead<R, T> read =
            new ReplicaRead<>(
                receivers,
                service::replicasOf,
                service::servingNode,
                service::isFailing,
                affinity(service),
                sink);
        return new Route<>(read, read);
      } else if (!receivers.hasReplicas()) {
        return new Route<>(Fanout.ALL, sink);
      }
      ReplicaBroadcast<R, T> broadcast =
          ReplicaBroadcast.byShard(receivers, affinity(mesh.shards.get().service()), sink);
      return new Route<>(broadcast, broadcast);
    });
  }

  CompletableFuture<List<ReplicaReply<R>>> gatherReplicas(ShardReceivers shards) {
    return this.<List<ReplicaReply<R>>>send((receivers, observed) -> {
      ReplySink<SortedMap<Integer, Reply<R>>, List<ReplicaReply<R>>> sink =
          ReplySink.gather(mesh.size(), all -> shards.byReplica(all.valuesOrThrow()));
      ReplicaBroadcast<R, List<ReplicaReply<R>>> broadcast =
          ReplicaBroadcast.byReplica(receivers, sink);
      return new Route<>(
          broadcast, observed.apply(new TerminationSink<>(mesh.world().lifetime(), broadcast)));
    });
  }

  private LaterAsks laterAsks() {
    return mesh.world().watch().laterAsks(messages.replies());
  }

  private Affinity affinity(ServiceClient service) {
    return options
        .session()
        .map(it -> it.state.replicas().of(service.id(), service.layout(), it.key))
        .orElse(Affinity.NONE);
  }

  private <T> CompletableFuture<T> send(Routing<R, T> routing) {
    return options.session().isEmpty()
        ? sendInOrder(routing)
        : options
            .session()
            .get()
            .state
            .run(header.orElseThrow(), laterAsks(), () -> sendInOrder(routing));
  }

  private <T> CompletableFuture<T> sendInOrder(Routing<R, T> routing) {
    Optional<ActorId> sender = LocalProcs.currentActor();
    Optional<EarlyMessages> early = mesh.early();
    if (early.isEmpty()) {
      return start(routing, sender, Optional.empty(), UnaryOperator.identity());
    }
    RepeatableMessages memory = new RepeatableMessages();
    return early
        .get()
        .send(attempt ->
            start(
                routing,
                sender,
                Optional.of(attempt),
                request -> new AskMessages.Repeatable<>(request, memory, attempt::sends)));
  }

  private <T> CompletableFuture<T> start(
      Routing<R, T> routing,
      Optional<ActorId> sender,
      Optional<EarlyMessages.Attempt> attempt,
      UnaryOperator<AskMessages<?, R>> wrap) {
    Trace caller = Trace.current();
    Receivers receivers = mesh.members();
    Optional<AskTelemetry> telemetry = AskTelemetry.start(mesh.world(), receivers, caller);
    Route<R, T> route =
        routing.to(receivers, sink -> telemetry.isEmpty() ? sink : telemetry.get().ofResult(sink));
    ReplySink<R, T> sink = route.sink();
    if (options.session().isPresent()) {
      sink = options.session().get().state.observing(header.orElseThrow(), sink);
    }
    if (attempt.isPresent()) {
      attempt.get().whenReplaced(() -> telemetry.ifPresent(AskTelemetry::onReplaced));
      sink = new UnlessReplaced<>(attempt.get(), sink);
    }
    AskMessages<?, R> request =
        receivers.hasReplicas()
            ? messages.byGroup(receivers.groups().orElseThrow()::groupOf)
            : messages;
    return Gather.ask(
        mesh.world(),
        caller.wrap(Callbacks.threads()),
        new Gather.Request<>(
            receivers,
            wrap.apply(request),
            timeout,
            options.idleTimeout().orElse(timeout),
            attempt.map(EarlyMessages.Attempt::waited).orElse(Duration.ZERO),
            header,
            sender,
            route.fanout(),
            sink,
            telemetry));
  }

  /** Keeps the sink fresh for the attempt that replaces this one. */
  private record UnlessReplaced<R, T>(EarlyMessages.Attempt attempt, ReplySink<R, T> sink)
      implements ReplySink<R, T> {
    @Override
    public void onReply(int position, Reply<R> reply) {
      if (attempt.mayReport()) {
        sink.onReply(position, reply);
      }
    }

    @Override
    public T result() {
      if (!attempt.mayReport()) {
        throw new CancellationException("the ask is sent again");
      }
      return sink.result();
    }
  }
}
