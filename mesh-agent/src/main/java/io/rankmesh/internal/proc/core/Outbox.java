package io.rankmesh.internal.proc.core;

import io.rankmesh.actor.UndeliverableReason.Overflow;
import io.rankmesh.topology.Incarnation;
import io.rankmesh.topology.MeshName;
import io.rankmesh.topology.ProcAddress;
import io.rankmesh.topology.ProcId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;

/**
 * The addresses of procs that one proc knows, and the envelopes that wait for an address, in order.
 * All envelopes wait until the proc is configured.
 *
 * @param <E> type of the envelopes
 */
public final class Outbox<E> {
  private final int limit;
  private final long bytesPerProc;
  private final Map<ProcId, Address> addresses = new HashMap<>();
  private final Map<ProcId, Backlog<E>> waiting = new LinkedHashMap<>();
  private final Set<ProcId> asked = new HashSet<>(); // whose address was requested
  private int size;
  private boolean configured;

  /**
   * The address of a proc.
   *
   * @param incarnation incarnation of the proc; empty if the address is from a Configure message
   */
  public record Address(Optional<Incarnation> incarnation, ProcAddress reference) {}

  /** A waiting envelope, and the time when it was added. */
  private record Waiting<E>(E envelope, long sizeBytes, long since) {}

  /** The envelopes that wait for one proc, and their total size. */
  private static final class Backlog<E> {
    private final Queue<Waiting<E>> envelopes = new ArrayDeque<>();
    private long bytes;
  }

  /**
   * Creates an empty outbox, which is not configured yet.
   *
   * @param limit maximum number of waiting envelopes
   * @param bytesPerProc size of the envelopes for one proc at which further ones are refused
   */
  public Outbox(int limit, long bytesPerProc) {
    this.limit = limit;
    this.bytesPerProc = bytesPerProc;
  }

  /** Adds a waiting envelope. Returns an error if the outbox is full. */
  public Optional<Overflow> hold(ProcId to, E envelope, long sizeBytes, long now) {
    if (size == limit) {
      return Optional.of(
          new Overflow(
              limit + " messages are waiting for addresses (mesh.proc.advanced.outgoing-queue)"));
    }
    Backlog<E> backlog = waiting.computeIfAbsent(to, proc -> new Backlog<>());
    if (backlog.bytes >= bytesPerProc) {
      return Optional.of(
          new Overflow(
              "%d bytes are waiting for the address of %s (mesh.link.advanced.queue-bytes)"
                  .formatted(backlog.bytes, to)));
    }
    size++;
    backlog.bytes += sizeBytes;
    backlog.envelopes.add(new Waiting<>(envelope, sizeBytes, now));
    return Optional.empty();
  }

  /** Adds addresses and allows envelopes to be sent. Addresses that are already known are kept. */
  public void configure(Map<ProcId, ProcAddress> addressBook) {
    configured = true;
    addressBook.forEach(
        (proc, reference) -> addresses.putIfAbsent(proc, new Address(Optional.empty(), reference)));
  }

  /** Sets the address of a proc. Returns false if a newer incarnation is already known. */
  public boolean update(ProcId proc, Incarnation incarnation, ProcAddress reference) {
    Address known = addresses.get(proc);
    boolean isOlder =
        known != null
            && known.incarnation().filter(last -> last.isNewerThan(incarnation)).isPresent();
    if (!isOlder) {
      addresses.put(proc, new Address(Optional.of(incarnation), reference));
    }
    return !isOlder;
  }

  /**
   * Returns the address of a proc. Returns empty if the address is unknown or the outbox is not
   * configured.
   */
  public Optional<Address> address(ProcId proc) {
    return configured ? Optional.ofNullable(addresses.get(proc)) : Optional.empty();
  }

  /** Returns the procs with a known address, or none until the outbox is configured. */
  public Set<ProcId> known() {
    return configured ? Set.copyOf(addresses.keySet()) : Set.of();
  }

  /** Removes and returns the envelopes that wait for a proc, in order. */
  public List<E> take(ProcId proc) {
    asked.remove(proc);
    Backlog<E> backlog = waiting.remove(proc);
    if (backlog == null) {
      return List.of();
    }
    size -= backlog.envelopes.size();
    return backlog.envelopes.stream().map(Waiting::envelope).toList();
  }

  /** Removes and returns the envelopes that have been waiting since the given time or longer. */
  public List<E> takeSince(long then) {
    List<E> old = new ArrayList<>();
    for (Backlog<E> backlog : waiting.values()) {
      while (!backlog.envelopes.isEmpty() && backlog.envelopes.element().since() - then <= 0) {
        Waiting<E> oldest = backlog.envelopes.remove();
        backlog.bytes -= oldest.sizeBytes();
        old.add(oldest.envelope());
      }
    }
    size -= old.size();
    waiting.values().removeIf(backlog -> backlog.envelopes.isEmpty());
    return old;
  }

  /** Returns the procs whose address must be requested. Each is returned once. */
  public List<ProcId> toAsk() {
    return configured
        ? waiting.keySet().stream()
            .filter(proc -> !addresses.containsKey(proc))
            .filter(asked::add)
            .toList()
        : List.of();
  }

  /** Makes {@link #toAsk} return the procs whose address has not arrived once more. */
  public void askAgain() {
    asked.clear();
  }

  /** Removes the addresses of all procs under a name, and returns these procs. */
  public List<ProcId> forget(MeshName prefix) {
    List<ProcId> gone = addresses.keySet().stream().filter(prefix::contains).toList();
    gone.forEach(addresses::remove);
    return gone;
  }

  public boolean isEmpty() {
    return size == 0;
  }
}
