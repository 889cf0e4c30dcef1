package io.rankmesh;

import akka.Done;
import akka.actor.typed.ActorRef;
import akka.actor.typed.javadsl.AskPattern;
import io.rankmesh.internal.client.ControlPlaneClient;
import io.rankmesh.internal.membership.NodeActors;
import io.rankmesh.protocol.host.HostMessage;
import io.rankmesh.protocol.host.HostMessage.InputWritten;
import io.rankmesh.protocol.host.HostMessage.WriteInput;
import io.rankmesh.topology.ProcId;
import io.rankmesh.topology.ProcStart;
import java.util.Arrays;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;

/**
 * The standard input of a program, if its {@link io.rankmesh.admin.Environment.Exec} has an input.
 * The program reads until {@link #close} is called.
 *
 * <p>Wait for the completion of each call before the next one. A call completes when the program
 * has room for the bytes, so it takes as long as the program does not read, or its host does not
 * answer. To give up, cancel the future. The program may then have received a part of the bytes.
 */
public final class ProcInput {
  private final ControlPlaneClient client;
  private final ProcStart proc;
  private final ActorRef<HostMessage> host;
  private final String id = UUID.randomUUID().toString();
  private volatile long position;

  ProcInput(ControlPlaneClient client, ProcStart proc, String node) {
    this.client = client;
    this.proc = proc;
    this.host = NodeActors.hostAgent(client.system(), node);
  }

  public ProcId proc() {
    return proc.proc();
  }

  /**
   * Writes bytes.
   *
   * @param bytes must not change before the completion
   * @return fails with {@link MeshException} if the program has ended or closed its input
   */
  public CompletableFuture<Done> write(byte[] bytes) {
    return bytes.length == 0 ? CompletableFuture.completedFuture(Done.getInstance()) : send(bytes);
  }

  /** Ends the input. Fails as {@link #write} does. */
  public CompletableFuture<Done> close() {
    return send(new byte[0]);
  }

  private CompletableFuture<Done> send(byte[] bytes) {
    CompletableFuture<Done> written = client.pending();
    send(bytes, 0, written);
    return written;
  }

  /** Sends the next part, again until it is answered, and then the rest. */
  private void send(byte[] bytes, int from, CompletableFuture<Done> written) {
    if (written.isDone()) { // cancelled, or the ActorSystem is terminated
      return;
    }
    int end = Math.min(bytes.length, from + WriteInput.MAX_BYTES);
    byte[] part = Arrays.copyOfRange(bytes, from, end);
    AskPattern.<HostMessage, InputWritten>ask(
            host,
            replyTo -> new WriteInput(proc, id, position, part, replyTo),
            client.settings().retryInterval(),
            client.system().scheduler())
        .whenComplete(
            (answer, failure) -> {
              if (failure instanceof TimeoutException) {
                send(bytes, from, written);
              } else if (failure != null || !answer.isOpen()) {
                written.completeExceptionally(
                    new MeshException("proc " + proc() + ": it does not read its standard input"));
              } else {
                position += part.length;
                if (end == bytes.length) {
                  written.complete(Done.getInstance());
                } else {
                  send(bytes, end, written);
                }
              }
            });
  }
}
