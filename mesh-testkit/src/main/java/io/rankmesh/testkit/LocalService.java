package io.rankmesh.testkit;

import static java.util.Objects.requireNonNullElse;

import akka.Done;
import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorRefResolver;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Adapter;
import akka.actor.typed.javadsl.Behaviors;
import akka.testkit.ExplicitlyTriggeredScheduler;
import io.rankmesh.ActorMesh;
import io.rankmesh.Mesh;
import io.rankmesh.admin.ProcHealth;
import io.rankmesh.admin.ProcInfo;
import io.rankmesh.admin.SystemSnapshot;
import io.rankmesh.admin.WorldProblems;
import io.rankmesh.admin.WorldSnapshot;
import io.rankmesh.admin.WorldStatus;
import io.rankmesh.agent.ProcAgent;
import io.rankmesh.internal.client.ControlPlaneClient;
import io.rankmesh.internal.host.service.Preparations;
import io.rankmesh.internal.link.Links;
import io.rankmesh.internal.messaging.Router;
import io.rankmesh.internal.proc.ActorTypes;
import io.rankmesh.internal.proc.ProcMode;
import io.rankmesh.internal.proc.ProcSettings;
import io.rankmesh.internal.proc.ProcSetup;
import io.rankmesh.internal.proc.service.MemberSetup;
import io.rankmesh.internal.protocol.WorldUpdate;
import io.rankmesh.internal.protocol.service.ShardMap;
import io.rankmesh.internal.service.ServiceClient;
import io.rankmesh.internal.settings.MeshProps;
import io.rankmesh.internal.settings.UnsupportedSettings;
import io.rankmesh.internal.time.AwakeClock;
import io.rankmesh.internal.time.WallClock;
import io.rankmesh.protocol.Ack;
import io.rankmesh.protocol.Epoch;
import io.rankmesh.protocol.host.ClusterNode;
import io.rankmesh.protocol.proc.ProcMessage;
import io.rankmesh.protocol.system.JoinReply;
import io.rankmesh.protocol.system.SystemMessage;
import io.rankmesh.service.ServiceSpec;
import io.rankmesh.topology.Incarnation;
import io.rankmesh.topology.Labels;
import io.rankmesh.topology.ProcAddress;
import io.rankmesh.topology.ProcId;
import io.rankmesh.topology.WorldUid;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntFunction;

/**
 * A service in one ActorSystem, without a cluster. Its procs and its client are real. In place of a
 * host, a test starts and kills the procs, and in place of the control plane, one actor reports
 * them to the client. Not thread-safe.
 */
final class LocalService<M> {
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  /** A kill waits for the close of its value, and tests often leave an ask without a reply. */
  private static final Duration WORK_TIMEOUT = Duration.ofSeconds(3);

  private static final Epoch EPOCH = new Epoch(1);

  /**
   * The source of incarnation numbers. They are unique in the JVM, so that a handle from one test
   * never reaches the members of a later test.
   */
  private static final AtomicLong INCARNATIONS = new AtomicLong();

  private final ActorSystem<?> system;
  private final IntFunction<ServiceSpec<M>> specOfRank;
  private final ServiceSpec<M> spec;
  private final ShardMap shards;
  private final ActorRef<SystemMessage> controlPlane;
  private final ServiceClient client;
  private final ActorMesh<M> handle;
  private final Preparations preparations;
  private final Map<Integer, Proc> running = new ConcurrentHashMap<>();

  /** The newest incarnation of each rank that has run. */
  private final Map<Integer, ProcInfo> reported = new ConcurrentHashMap<>();

  private record Proc(
      ActorRef<ProcMessage> agent,
      CompletableFuture<Done> terminated,
      Preparations.Task prepared) {}

  LocalService(ActorTestKit kit, IntFunction<ServiceSpec<M>> specOfRank) {
    UnsupportedSettings.check(kit.system().settings().config());
    this.system = kit.system();
    Router.get(system).copyLocalMessages();
    if (system.classicSystem().scheduler() instanceof ExplicitlyTriggeredScheduler manual) {
      Router.get(system).useClock(() -> TimeUnit.MILLISECONDS.toNanos(manual.currentTimeMs()));
    }
    this.specOfRank = specOfRank;
    this.spec = specOfRank.apply(0);
    this.shards = ShardMap.of(spec);
    this.controlPlane =
        kit.spawn(Behaviors.receiveMessage(new Reporter()::onMessage), MeshProps.DEFAULT);
    Mesh mesh = Mesh.wrap(new ControlPlaneClient(system, controlPlane));
    this.client = (ServiceClient) mesh.serviceClient(spec);
    this.preparations =
        new Preparations(Integer.MAX_VALUE, 0, WORK_TIMEOUT, system.dynamicAccess().classLoader());
    this.handle = mesh.service(spec);
    Adapter.toClassic(system).registerOnTermination(this::releaseAll);
  }

  /** Returns the declaration of rank 0, whose name and shape are those of all ranks. */
  ServiceSpec<M> spec() {
    return spec;
  }

  ShardMap shards() {
    return shards;
  }

  ActorMesh<M> handle() {
    return handle;
  }

  void start(int rank) {
    ProcId id = spec.id().proc(rank);
    ServiceSpec<M> own = specOfRank.apply(rank);
    Preparations.Task prepared = prepare(own, id);
    ProcSetup setup = setup(id);
    CompletableFuture<Done> serving = new CompletableFuture<>();
    MemberSetup<M> member =
        new MemberSetup<>(
            own,
            Optional.of(prepared),
            state -> {
              if (state instanceof MemberSetup.State.Failing failing) {
                serving.completeExceptionally(new IllegalStateException(failing.error()));
              } else if (state instanceof MemberSetup.State.Serving) {
                serving.complete(Done.getInstance());
              }
            });
    String name = "mesh-test-proc-" + setup.incarnation().number();
    ActorRef<ProcMessage> agent =
        system.systemActorOf(
            ProcAgent.create(setup, EPOCH, () -> true, Optional.of(member)), name, MeshProps.AGENT);
    running.put(rank, new Proc(agent, whenTerminated(agent, name + "-watch"), prepared));
    await(serving, id + ": its member has not started");
    report(
        new ProcInfo(
            id,
            setup.incarnation(),
            setup.node(),
            setup.pid(),
            new ProcAddress(ActorRefResolver.get(system).toSerializationFormat(agent)),
            Labels.none(),
            new ProcHealth.Alive(),
            Optional.empty(),
            List.of()));
  }

  /** Waits for the first attempt to prepare a rank, and fails the test if that throws. */
  private Preparations.Task prepare(ServiceSpec<?> own, ProcId id) {
    int rank = id.rank().value();
    CompletableFuture<Object> prepared = new CompletableFuture<>();
    Optional<Callable<?>> load =
        own.preparation()
            .map(preparation ->
                () -> {
                  try {
                    return preparation.load(own.shape().point(shards.layout().shardOf(rank)));
                  } catch (Exception | Error e) {
                    prepared.completeExceptionally(e);
                    throw e;
                  }
                });
    // Each rank counts as a shard, because its replicas stand for different nodes.
    Preparations.Task task =
        preparations.start(
            new Preparations.Request(id, id.toString(), rank, 0, load, TIMEOUT), () -> {});
    task.value().thenAccept(prepared::complete);
    try {
      await(prepared, id + ": its preparation has failed");
      return task;
    } catch (AssertionError e) {
      preparations.release(task);
      throw e;
    }
  }

  private ProcSetup setup(ProcId id) {
    Links links = Links.get(system);
    return new ProcSetup(
        id,
        id.rank().value(),
        ProcMode.JOINING,
        new Incarnation(INCARNATIONS.incrementAndGet(), links.uid()),
        links.self(),
        new ClusterNode(links.self(), links.uid()),
        ProcessHandle.current().pid(),
        Labels.none(),
        ActorTypes.load(system.dynamicAccess().classLoader()),
        /* isPlannedRestart= */ false,
        Optional.empty(),
        controlPlane,
        ProcSettings.from(system.settings().config()),
        WallClock::now,
        AwakeClock::instant,
        exitCode -> {});
  }

  private CompletableFuture<Done> whenTerminated(ActorRef<?> agent, String name) {
    CompletableFuture<Done> terminated = new CompletableFuture<>();
    Behavior<Done> watcher =
        Behaviors.setup(context -> {
          context.watchWith(agent, Done.getInstance());
          return Behaviors.receiveMessage(
              done -> Behaviors.stopped(() -> terminated.complete(done)));
        });
    system.systemActorOf(watcher, name, MeshProps.DEFAULT);
    return terminated;
  }

  void kill(int rank) {
    Proc proc = system.whenTerminated().isCompleted() ? null : running.remove(rank);
    if (proc != null) {
      ProcAgent.kill(proc.agent());
      await(proc.terminated(), spec.id().proc(rank) + ": its member has not stopped");
      release(proc.prepared());
      Optional.ofNullable(reported.get(rank))
          .ifPresent(info -> report(info.with(new ProcHealth.Expired())));
    }
  }

  void close() {
    running.keySet().forEach(this::kill);
  }

  /** Forgets all procs, because they have stopped with the ActorSystem. */
  private void releaseAll() {
    for (int rank : List.copyOf(running.keySet())) {
      Optional.ofNullable(running.remove(rank)).map(Proc::prepared).ifPresent(this::release);
    }
  }

  private void release(Preparations.Task prepared) {
    preparations.release(prepared);
    await(preparations.whenClosed(), "service " + spec.id() + ": a prepared value was not closed");
  }

  /** Changes the state of a rank, and waits until the handle knows it. */
  private void report(ProcInfo proc) {
    reported.put(proc.proc().rank().value(), proc);
    await(client.world().watch().sync(), proc.proc() + ": the handle has missed a change");
  }

  private static void await(CompletableFuture<?> event, String failure) {
    try {
      event.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    } catch (ExecutionException e) {
      Throwable cause = requireNonNullElse(e.getCause(), e);
      throw new AssertionError(failure + ": " + cause.getMessage(), cause);
    } catch (TimeoutException e) {
      throw new AssertionError(failure + " within " + TIMEOUT.toSeconds() + " s", e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new AssertionError(failure, e);
    }
  }

  /** Accepts what the procs report, and answers each renewal of the client with the whole state. */
  private final class Reporter {
    private long revision;

    Behavior<SystemMessage> onMessage(SystemMessage message) {
      SystemSnapshot state = new SystemSnapshot(List.of(world()), List.of(), "test", 1);
      switch (message) {
        case SystemMessage.Subscribe subscribe -> {
          WorldUpdate.Version version = new WorldUpdate.Version(1, ++revision);
          subscribe.subscriber().tell(new WorldUpdate.State(version, state, false));
          subscribe.subscriber().tell(new WorldUpdate.Bookmark(version, subscribe.request()));
        }
        case SystemMessage.Snapshot query -> query.replyTo().tell(state);
        case SystemMessage.Join join ->
            join.replyTo().tell(new JoinReply.Joined(join.proc(), EPOCH));
        case SystemMessage.ReportSupervision report -> report.replyTo().tell(new Ack());
        default -> {}
      }
      return Behaviors.same();
    }

    private WorldSnapshot world() {
      return new WorldSnapshot(
          spec.id(),
          WorldUid.NONE,
          shards.worldShape(),
          new WorldStatus.Live(),
          shards.worldLabels(),
          List.of(),
          List.of(),
          List.copyOf(reported.values()),
          List.of(),
          WorldProblems.none(),
          false,
          Duration.ZERO,
          Map.of(),
          false,
          shards.table());
    }
  }
}
