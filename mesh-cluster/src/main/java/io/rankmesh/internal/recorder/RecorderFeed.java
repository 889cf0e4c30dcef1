package io.rankmesh.internal.recorder;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.cluster.ClusterEvent.MemberEvent;
import akka.cluster.typed.Cluster;
import akka.cluster.typed.Subscribe;
import io.rankmesh.MeshRoles;
import io.rankmesh.admin.Environment;
import io.rankmesh.admin.SnapshotFilter;
import io.rankmesh.admin.WorldSnapshot;
import io.rankmesh.internal.cache.CachedWorld;
import io.rankmesh.internal.cache.WorldCache;
import io.rankmesh.internal.cache.WorldDiff;
import io.rankmesh.internal.client.ControlPlaneClient;
import io.rankmesh.internal.client.WorldSubscription;
import io.rankmesh.internal.protocol.Notification.ForRecorder;
import io.rankmesh.internal.protocol.Notification.HistoryRead;
import io.rankmesh.internal.settings.DowningProviders;
import io.rankmesh.internal.settings.MeshProps;
import io.rankmesh.protocol.system.SystemMessage.ReadHistory;
import io.rankmesh.topology.WorldId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Follows the worlds of the mesh for the {@link Recorder} of this node, and starts that when
 * something needs it.
 *
 * <p>A standalone mesh records from the start. In an application, the recorder starts with the
 * first query of the history, or with the first world that is not a service, because such a world
 * may be over before anyone asks about it. An application that only runs services therefore samples
 * no usage, and keeps no history.
 */
public final class RecorderFeed {
  private final ActorContext<Command> context;
  private final HistorySettings settings;
  private final ActorRef<WorldSubscription.Command> subscription;

  /** The worlds with which the history will begin; empty once it has begun. */
  private final Map<WorldId, CachedWorld> existing = new HashMap<>();

  private Optional<ActorRef<Recorder.Command>> recorder = Optional.empty();

  private sealed interface Command {}

  private record Updated(WorldCache.Applied update) implements Command {}

  private record Forwarded(ForRecorder message) implements Command {}

  private record NodeChanged(MemberEvent event) implements Command {}

  private record Listener(ActorRef<Command> self, ActorRef<ForRecorder> adapter)
      implements WorldSubscription.Listener {
    @Override
    public void onUpdate(WorldCache.Applied update) {
      self.tell(new Updated(update));
    }

    @Override
    public Optional<ActorRef<ForRecorder>> recorder() {
      return Optional.of(adapter);
    }
  }

  private RecorderFeed(
      ActorContext<Command> context, ControlPlaneClient client, HistorySettings settings) {
    this.context = context;
    this.settings = settings;
    // An adapter shares the mailbox of its actor, so updates and queries arrive in order.
    Listener listener =
        new Listener(context.getSelf(), context.messageAdapter(ForRecorder.class, Forwarded::new));
    this.subscription =
        context.spawnAnonymous(
            WorldSubscription.create(client, SnapshotFilter.all(), listener),
            MeshProps.SAME_AS_PARENT);
    Cluster.get(client.system())
        .subscriptions()
        .tell(
            Subscribe.create(
                context.messageAdapter(MemberEvent.class, NodeChanged::new), MemberEvent.class));
  }

  /**
   * Starts the feed of a control plane node.
   *
   * @throws IllegalArgumentException if a value in {@code mesh.history} is invalid; names its path
   */
  public static void start(ControlPlaneClient client) {
    HistorySettings settings = HistorySettings.from(client.system().settings().config());
    client.start(
        Behaviors.<Command>setup(context -> new RecorderFeed(context, client, settings).running()),
        "history");
  }

  private Behavior<Command> running() {
    if (DowningProviders.isOfMesh(context.getSystem().settings().config())) {
      startRecorder();
    }
    return Behaviors.receive(Command.class)
        .onMessage(Updated.class, updated -> onUpdate(updated.update()))
        .onMessage(Forwarded.class, forwarded -> onForwarded(forwarded.message()))
        .onMessage(NodeChanged.class, changed -> onNodeChanged(changed.event()))
        .build();
  }

  private Behavior<Command> onUpdate(WorldCache.Applied update) {
    List<CachedWorld> changed = update.diffs().stream().map(WorldDiff::after).toList();
    if (changed.stream().anyMatch(RecorderFeed::needsHistory)) {
      startRecorder();
    }
    recorder.ifPresentOrElse(
        running -> running.tell(new Recorder.Updated(update)),
        () -> changed.forEach(this::remember));
    return Behaviors.same();
  }

  private static boolean needsHistory(CachedWorld world) {
    return world.isCreated() && !Environment.Service.LABEL.matches(world.summary().labels());
  }

  private void remember(CachedWorld world) {
    if (world.end().isPresent()) {
      existing.remove(world.id());
    } else {
      existing.put(world.id(), world);
    }
  }

  private Behavior<Command> onForwarded(ForRecorder message) {
    if (message instanceof ReadHistory || message instanceof HistoryRead) {
      startRecorder();
    }
    recorder.ifPresent(running -> running.tell(new Recorder.Forwarded(message)));
    return Behaviors.same();
  }

  /**
   * Renews the subscription when the membership of a control plane node changes. After a takeover,
   * the recorder could otherwise miss short jobs.
   */
  private Behavior<Command> onNodeChanged(MemberEvent event) {
    if (event.member().hasRole(MeshRoles.SYSTEM)) {
      subscription.tell(new WorldSubscription.Renew());
    }
    return Behaviors.same();
  }

  private void startRecorder() {
    if (recorder.isEmpty()) {
      List<WorldSnapshot> worlds = existing.values().stream().map(CachedWorld::toSnapshot).toList();
      existing.clear();
      recorder =
          Optional.of(
              context.spawn(
                  Recorder.create(settings, worlds),
                  "recorder",
                  MeshProps.on("mesh.recorder-dispatcher")));
    }
  }
}
