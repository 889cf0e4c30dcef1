package io.rankmesh;

import akka.Done;
import io.rankmesh.internal.client.ControlPlaneClient;
import io.rankmesh.internal.membership.NodeActors;
import io.rankmesh.internal.wire.TypedSelection;
import io.rankmesh.protocol.host.HostMessage;
import io.rankmesh.protocol.host.HostMessage.InputWritten;
import io.rankmesh.protocol.host.HostMessage.WriteInput;
import io.rankmesh.topology.ProcId;
import io.rankmesh.topology.ProcIncarnation;
import java.util.Arrays;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;

/**
 * The standard input of a program whose {@link io.rankmesh.admin.Environment.Exec} accepts input.
 * The program sees end-of-file after {@link #close}.
 *
 * <p>Wait for each call to complete before making the next one. Writes are back-pressured: a call
 * does not complete while the program is not reading or its host is unresponsive. To give up,
 * cancel the future; the program may already have received some of the bytes.
 */
public final class ProcInput {
  private final ControlPlaneClient client;
  private final ProcIncarnation proc;
  private final TypedSelection<HostMessage> host;
  private final String id = UUID.randomUUID().toString();
  private volatile long position;

  ProcInput(ControlPlaneClient client, ProcIncarnation proc, String node) {
    this.client = client;
    this.proc = proc;
    this.host = NodeActors.hostAgent(client.system(), node);
  }

  public ProcId proc() {
    return proc.id();
  }

  /**
   * Writes bytes to the program's standard input.
   *
   * @param bytes must not be modified until the result completes
   * @return fails with {@link MeshException} if the program has exited or closed its input
   */
  public CompletableFuture<Done> write(byte[] bytes) {
    return client.forCaller(() ->
        bytes.length == 0 ? CompletableFuture.completedFuture(Done.getInstance()) : send(bytes));
  }

  /** Closes the program's standard input. Fails for the same reasons as {@link #write}. */
  public CompletableFuture<Done> close() {
    return client.forCaller(() -> send(new byte[0]));
  }

  private CompletableFuture<Done> send(byte[] bytes) {
    CompletableFuture<Done> written = new CompletableFuture<>();
    send(bytes, 0, written);
    return written;
  }

  /** Sends the next chunk, retransmitting it until it is acknowledged, and then the rest. */
  private void send(byte[] bytes, int from, CompletableFuture<Done> written) {
    if (written.isDone()) { // cancelled, or the ActorSystem is terminated
      return;
    }
    int end = Math.min(bytes.length, from + WriteInput.MAX_BYTES);
    byte[] part = Arrays.copyOfRange(bytes, from, end);
    long start = position;
    host.<InputWritten>ask(
            replyTo -> new WriteInput(proc, id, start, part, replyTo),
            client.settings().retryInterval())
        .whenComplete((reply, failure) -> {
          if (failure instanceof TimeoutException) {
            send(bytes, from, written);
          } else if (failure != null || !reply.isOpen()) {
            written.completeExceptionally(
                new MeshException("proc " + proc() + ": its standard input is closed"));
          } else {
            position = start + part.length;
            if (end == bytes.length) {
              written.complete(Done.getInstance());
            } else {
              send(bytes, end, written);
            }
          }
        });
  }
}
