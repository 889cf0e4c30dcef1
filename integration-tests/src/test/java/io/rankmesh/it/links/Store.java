package io.rankmesh.it.links;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Behaviors;
import io.rankmesh.actor.ActorType;
import io.rankmesh.actor.ActorTypeProvider;
import io.rankmesh.actor.MeshSerializable;
import io.rankmesh.actor.SpawnContext;
import io.rankmesh.chaos.workload.Blob;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.locks.LockSupport;

/** An actor that keeps the checksums of the blobs it receives, and fails at a damaged one. */
public final class Store {
  /** The parameter is the first blob. */
  static final ActorType<Message, Blob> TYPE =
      ActorType.of(
          "store", Message.class, Blob.class, (where, first) -> new Store(where).add(first));

  private final SpawnContext where;
  private final List<Long> checksums = new ArrayList<>();

  sealed interface Message extends MeshSerializable {}

  record Put(Blob blob) implements Message {}

  /** Like {@link Put}, but keeps the actor busy. */
  record PutSlowly(Blob blob, Duration work) implements Message {}

  /** Sends the blob by name to the next rank. */
  record Forward(Blob blob) implements Message {}

  record Echo(Blob blob, ActorRef<Blob> replyTo) implements Message {}

  /** Requests the checksums of all blobs so far. */
  record GetChecksums(ActorRef<long[]> replyTo) implements Message {}

  static Blob concat(Blob left, Blob right) {
    byte[] both = Arrays.copyOf(left.bytes(), left.bytes().length + right.bytes().length);
    System.arraycopy(right.bytes(), 0, both, left.bytes().length, right.bytes().length);
    return Blob.of(both);
  }

  /** Registers the actor type. */
  public static final class Provider implements ActorTypeProvider {
    @Override
    public List<ActorType<?, ?>> actorTypes() {
      return List.of(TYPE);
    }
  }

  private Store(SpawnContext where) {
    this.where = where;
  }

  private Behavior<Message> running() {
    return Behaviors.receive(Message.class)
        .onMessage(Put.class, put -> add(put.blob()))
        .onMessage(PutSlowly.class, this::onPutSlowly)
        .onMessage(Forward.class, this::onForward)
        .onMessage(Echo.class, this::onEcho)
        .onMessage(GetChecksums.class, this::onGetChecksums)
        .build();
  }

  private Behavior<Message> add(Blob blob) {
    if (!blob.matchesChecksum()) {
      throw new IllegalStateException("a blob of " + blob.bytes().length + " bytes is damaged");
    }
    checksums.add(blob.checksum());
    return running();
  }

  private Behavior<Message> onPutSlowly(PutSlowly put) {
    LockSupport.parkNanos(put.work().toNanos());
    return add(put.blob());
  }

  private Behavior<Message> onForward(Forward forward) {
    int next = (where.rank() + 1) % where.worldSize();
    where
        .ports()
        .send(where.proc().world().proc(next).actor(where.meshName(), 0), new Put(forward.blob()));
    return Behaviors.same();
  }

  private Behavior<Message> onEcho(Echo echo) {
    echo.replyTo().tell(echo.blob());
    return Behaviors.same();
  }

  private Behavior<Message> onGetChecksums(GetChecksums request) {
    request.replyTo().tell(checksums.stream().mapToLong(Long::longValue).toArray());
    return Behaviors.same();
  }
}
