package io.rankmesh.internal.code;

import akka.actor.typed.ActorRef;
import io.rankmesh.admin.CodeJar;
import io.rankmesh.internal.protocol.CodeMessage;
import io.rankmesh.internal.protocol.CodeMessage.Piece;
import io.rankmesh.internal.wire.TypedSelection;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * A jar that is being downloaded: the chunks that were requested and received, and the source to
 * request them from. Chunks are written in order. After a missing chunk, the rest is requested from
 * the next source.
 */
final class Download {
  /** Number of checks without progress, or of corrupt copies, after which a download fails. */
  static final int ATTEMPTS = 6;

  private final CodeJar jar;
  private final Set<ActorRef<CodeMessage>> clients = new LinkedHashSet<>();
  private Optional<ContentStore.Part> part = Optional.empty();
  private long requested;
  private long receivedAtLastCheck;
  private int source;
  private int refusals;
  private int idleChecks;
  private int damagedCopies;
  private String problem = "no control plane node replies";

  Download(CodeJar jar) {
    this.jar = jar;
  }

  CodeJar jar() {
    return jar;
  }

  boolean isOf(CodeJar other) {
    return jar.sha256().equals(other.sha256());
  }

  /** Adds a client as the preferred source. */
  void addClient(ActorRef<CodeMessage> client) {
    clients.add(client);
  }

  long received() {
    return part.map(ContentStore.Part::bytes).orElse(0L);
  }

  long inFlight() {
    return requested - received();
  }

  boolean isRequested() {
    return requested == jar.bytes();
  }

  /** Requests the next chunk. Does nothing if there is no source. */
  void request(List<TypedSelection<CodeMessage>> keepers, ActorRef<Piece> replyTo) {
    List<Consumer<CodeMessage>> sources = new ArrayList<>();
    clients.forEach(client -> sources.add(client::tell));
    keepers.forEach(keeper -> sources.add(keeper::tell));
    if (!sources.isEmpty()) {
      sources.get(source % sources.size()).accept(new CodeMessage.Read(jar, requested, replyTo));
      requested = Math.min(jar.bytes(), requested + Piece.MAX_BYTES);
    }
  }

  private void requestAgain() {
    source++;
    requested = received();
  }

  /**
   * Handles a source's reply that it does not have the jar, by asking the next source. Once all
   * sources have refused, the download waits for the next progress check.
   */
  void refused(String why, int keepers) {
    problem = why;
    refusals++;
    if (refusals < clients.size() + keepers) {
      requestAgain();
    }
  }

  /**
   * Writes the next chunk.
   *
   * @param inUse hashes of the jars that must not be deleted to make room
   * @return whether the jar is complete
   * @throws IOException if the jar can't be written, or if all copies were corrupt
   */
  boolean append(byte[] bytes, ContentStore store, Supplier<Set<String>> inUse) throws IOException {
    if (part.isEmpty()) {
      part = Optional.of(store.create(jar, inUse.get()));
    }
    part.get().append(bytes);
    if (received() < jar.bytes()) {
      return false;
    }
    if (part.get().finish()) {
      return true;
    }
    if (++damagedCopies == ATTEMPTS) {
      throw new IOException("its content does not match the hash " + jar.sha256());
    }
    part = Optional.empty();
    receivedAtLastCheck = 0;
    requestAgain();
    return false;
  }

  /**
   * Requests the rest again if nothing has arrived since the last check.
   *
   * @return the latest problem if the download has failed. A download that is still queued does not
   *     fail while it has a source.
   */
  Optional<String> check(List<TypedSelection<CodeMessage>> keepers) {
    boolean isWaiting = inFlight() > 0 || (clients.isEmpty() && keepers.isEmpty());
    if (!isWaiting || received() > receivedAtLastCheck) {
      idleChecks = 0;
    } else if (++idleChecks == ATTEMPTS) {
      return Optional.of(problem);
    } else {
      requestAgain();
    }
    refusals = 0;
    receivedAtLastCheck = received();
    return Optional.empty();
  }

  /** Deletes the partial jar. */
  void close() throws IOException {
    if (part.isPresent()) {
      part.get().close();
    }
  }
}
