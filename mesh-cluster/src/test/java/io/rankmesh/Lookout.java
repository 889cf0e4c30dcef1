package io.rankmesh;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Behaviors;
import io.rankmesh.actor.ActorType;
import io.rankmesh.actor.ActorTypeProvider;
import io.rankmesh.actor.MeshSerializable;
import io.rankmesh.actor.SpawnContext;
import io.rankmesh.admin.SnapshotFilter;
import java.util.List;

/** Watches other actors with Akka's death watch, and uses the mesh that it is part of. */
final class Lookout {
  static final ActorType<Message, Params> TYPE =
      ActorType.of("lookout", Message.class, Params.class, Lookout::create);

  record Params() implements MeshSerializable {}

  sealed interface Message extends MeshSerializable {}

  record Where(ActorRef<Here> replyTo) implements Message {}

  record Here(int rank, ActorRef<Message> self) implements MeshSerializable {}

  /** Answered at once, and again when the other actor has terminated. */
  record Watch(ActorRef<Message> other, ActorRef<Seen> replyTo) implements Message {}

  record Seen(int byRank, boolean isTerminated) implements MeshSerializable {}

  private record Gone(ActorRef<Seen> replyTo) implements Message {}

  /** Requests the number of worlds of the mesh. */
  record CountWorlds(ActorRef<Integer> replyTo) implements Message {}

  private Lookout() {}

  static Behavior<Message> create(SpawnContext where, Params params) {
    return Behaviors.setup(context ->
        Behaviors.receiveMessage(message -> {
          if (message instanceof Where ask) {
            ask.replyTo().tell(new Here(where.rank(), context.getSelf()));
          } else if (message instanceof Watch watch) {
            context.watchWith(watch.other(), new Gone(watch.replyTo()));
            watch.replyTo().tell(new Seen(where.rank(), false));
          } else if (message instanceof Gone gone) {
            gone.replyTo().tell(new Seen(where.rank(), true));
          } else if (message instanceof CountWorlds ask) {
            Mesh.get(context.getSystem())
                .snapshot(SnapshotFilter.all())
                .thenAccept(now -> ask.replyTo().tell(now.worlds().size()));
          }
          return Behaviors.same();
        }));
  }

  /** Registers the type on each proc with this class path. */
  public static final class Provider implements ActorTypeProvider {
    @Override
    public List<ActorType<?, ?>> actorTypes() {
      return List.of(TYPE);
    }
  }
}
