package io.rankmesh.internal.host;

import io.rankmesh.internal.concurrent.Background;
import io.rankmesh.internal.subprocess.ChildProcess;
import io.rankmesh.protocol.host.HostMessage.InputWritten;
import io.rankmesh.protocol.host.HostMessage.WriteInput;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * The standard input of one program. Keeps one message at a time, so that a program that does not
 * read uses no memory. Thread-safe.
 */
final class ProgramInput {
  private final CompletableFuture<ChildProcess> process;
  private Optional<WriteInput> latest = Optional.empty();
  private boolean isWriting;
  private boolean isOpen = true;

  /**
   * @param process the process of the program, as soon as it runs
   */
  ProgramInput(CompletableFuture<ChildProcess> process) {
    this.process = process;
  }

  /** Writes new bytes, and replies when the program's pipe has accepted them. */
  synchronized void write(WriteInput message) {
    if (latest.filter(known -> isRepeated(message, known)).isPresent()) {
      latest = Optional.of(message); // the client expects the reply to its latest message
      reply();
    } else if (!isWriting) {
      latest = Optional.of(message);
      isWriting = true;
      process
          .thenApplyAsync(running -> running.write(message.bytes()), Background.OWN_THREAD)
          .whenComplete((taken, failure) -> onWritten(failure == null && taken));
    }
  }

  private static boolean isRepeated(WriteInput message, WriteInput known) {
    return message.client().equals(known.client()) && message.position() <= known.position();
  }

  private synchronized void onWritten(boolean taken) {
    isWriting = false;
    isOpen = taken;
    reply();
  }

  private void reply() {
    if (!isWriting) {
      latest.ifPresent(message -> message.replyTo().tell(new InputWritten(isOpen)));
    }
  }
}
