package io.rankmesh.compute;

import io.rankmesh.compute.Packet.Content;
import io.rankmesh.compute.Packet.Stream;
import io.rankmesh.compute.Signal.Chain;
import io.rankmesh.topology.ProcId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;

/**
 * The decisions of an {@link Endpoint}: whether a wait is over, and whether it can never be. Ranks
 * are those of the world. Not thread-safe.
 *
 * <p>A rank that waits probes the peer that it waits for, and so learns that the peer has left,
 * failed or is gone. A failure spreads to all peers that the rank has talked to. Deadlocks are
 * found by edge chasing (Chandy, Misra and Haas, "Distributed Deadlock Detection", 1983): a waiting
 * rank forwards a probe if no packet is in flight to the rank that sent it.
 */
final class Matching {
  /** Size of the messages that {@code send} buffers for one peer before it blocks. */
  static final long CREDIT_BYTES = 64 << 20;

  /** What a buffered message costs in addition to its body. */
  private static final int OVERHEAD_BYTES = 200;

  /** Number of waits that the description of a deadlock lists. */
  private static final int DESCRIBED = 8;

  private final ProcId self;
  private final boolean isSingleThreaded;
  private final BiConsumer<Integer, Signal> signals;
  private final Mailbox mailbox = new Mailbox();
  private final Map<Integer, Peer> peers = new HashMap<>();
  private final List<Wait> waits = new ArrayList<>();
  private Optional<Fault> fault = Optional.empty();
  private boolean hasLeft;
  private long lastWaitId;

  /**
   * A blocked call.
   *
   * @param peers the ranks of which any one can end the wait
   * @param sinceNanos when it began, as a value of {@link System#nanoTime}
   */
  record Wait(long id, Call call, int[] peers, BooleanSupplier isOver, long sinceNanos) {}

  private static final class Peer {
    private long sent; // packets that can end a wait: data and credit
    private long received;
    private long bufferedBytes; // sent by this rank, and not credited yet
    private long creditDue;
    private boolean hasLeft;
    private boolean isProbed; // a probe has no outcome yet
    private Optional<String> loss = Optional.empty();
  }

  /**
   * Creates the state of a rank.
   *
   * @param isSingleThreaded whether a rank that waits can't send, so that a cycle is a deadlock
   * @param signals sends a signal to a rank
   */
  Matching(ProcId self, boolean isSingleThreaded, BiConsumer<Integer, Signal> signals) {
    this.self = self;
    this.isSingleThreaded = isSingleThreaded;
    this.signals = signals;
  }

  private Peer peer(int rank) {
    Peer peer = peers.get(rank);
    if (peer == null) {
      peer = new Peer();
      peers.put(rank, peer);
      if (hasLeft) {
        signals.accept(rank, new Signal.Left());
      }
      fault.ifPresent(known -> signals.accept(rank, new Signal.Failed(known)));
    }
    return peer;
  }

  Mailbox mailbox() {
    return mailbox;
  }

  Optional<Fault> fault() {
    return fault;
  }

  List<Wait> waits() {
    return List.copyOf(waits);
  }

  boolean hasCredit(int destination) {
    return peer(destination).bufferedBytes < CREDIT_BYTES;
  }

  void onSent(int destination, int tag, long bytes) {
    Peer peer = peer(destination);
    peer.sent++;
    peer.bufferedBytes += tag == Packet.COLLECTIVE ? 0 : bytes + OVERHEAD_BYTES;
  }

  void onArrived(Content content) {
    peer(content.stream().source()).received++;
    if (fault.isEmpty()) {
      mailbox.add(content);
    }
  }

  /** Receives the next packet of a stream. Collectives need no credit, because they synchronize. */
  Content take(Stream stream) {
    Content content = mailbox.take(stream);
    if (stream.tag() != Packet.COLLECTIVE) {
      Peer peer = peer(stream.source());
      peer.creditDue += content.body().remaining() + OVERHEAD_BYTES;
      if (peer.creditDue >= CREDIT_BYTES / 8) {
        peer.sent++;
        signals.accept(stream.source(), new Signal.Credit(peer.creditDue));
        peer.creditDue = 0;
      }
    }
    return content;
  }

  void onSignal(int source, Signal signal) {
    Peer peer = peer(source);
    if (signal instanceof Signal.Credit credit) {
      peer.received++;
      peer.bufferedBytes -= credit.bytes();
    } else if (signal instanceof Signal.Left) {
      peer.hasLeft = true;
    } else if (signal instanceof Signal.Failed failed) {
      fail(failed.fault());
    } else if (signal instanceof Signal.Probe probe && probe.received() == peer.sent) {
      probe.chain().ifPresent(this::chase);
    }
  }

  private void chase(Chain chain) {
    for (Wait wait : waits) {
      if (fault.isPresent() || wait.peers().length != 1 || wait.isOver().getAsBoolean()) {
        return;
      }
      if (chain.first() != self.rank().value()) {
        extend(chain, wait).ifPresent(longer -> sendProbe(wait.peers()[0], Optional.of(longer)));
      } else if (chain.waitId() == wait.id()) {
        String more = chain.length() > DESCRIBED ? ", and so on" : "";
        fail(
            Fault.of(
                self,
                "is in a deadlock: %s%s. Check that the calls of these ranks match"
                    .formatted(String.join("; ", chain.calls()), more)));
      }
    }
  }

  /** Returns empty for a chain that has run into a cycle which its first rank is not part of. */
  private Optional<Chain> extend(Chain chain, Wait wait) {
    if (chain.length() >= wait.call().group().members().base().size()) {
      return Optional.empty();
    }
    List<String> calls = new ArrayList<>(chain.calls());
    if (calls.size() < DESCRIBED) {
      calls.add("%s waits for %s in %s".formatted(self, proc(wait.peers()[0]), wait.call()));
    }
    return Optional.of(new Chain(chain.first(), chain.waitId(), chain.length() + 1, calls));
  }

  /** Probes the peers of a wait that has lasted for some time. */
  void probe(Wait wait, boolean looksForDeadlock) {
    Optional<Chain> chain =
        looksForDeadlock && isSingleThreaded && wait.peers().length == 1
            ? extend(new Chain(self.rank().value(), wait.id(), 0, List.of()), wait)
            : Optional.empty();
    for (int rank : wait.peers()) {
      Peer peer = peer(rank);
      if (!peer.hasLeft && (!peer.isProbed || chain.isPresent())) {
        sendProbe(rank, chain);
      }
    }
  }

  private void sendProbe(int rank, Optional<Chain> chain) {
    Peer peer = peer(rank);
    peer.isProbed = true;
    signals.accept(rank, new Signal.Probe(peer.received, chain));
  }

  /** Records the outcome of a probe. A peer that has stopped is a fault only if it is awaited. */
  void onProbed(int rank, Optional<String> loss) {
    Peer peer = peer(rank);
    peer.isProbed = false;
    peer.loss = peer.loss.or(() -> loss);
  }

  Wait begin(Call call, int[] peers, BooleanSupplier isOver, long nowNanos) {
    Wait wait = new Wait(++lastWaitId, call, peers, isOver, nowNanos);
    waits.add(wait);
    return wait;
  }

  void end(Wait wait) {
    waits.removeIf(other -> other == wait);
  }

  /** Returns whether a wait is over. Fails if it is not, and its peers can't end it. */
  boolean isOver(Wait wait) {
    if (wait.isOver().getAsBoolean()) {
      return true;
    }
    for (int rank : wait.peers()) {
      peer(rank).loss.ifPresent(cause -> fail(Fault.lost(proc(rank), cause)));
    }
    if (IntStream.of(wait.peers()).allMatch(rank -> peer(rank).hasLeft)) {
      fail(
          Fault.of(
              proc(wait.peers()[0]),
              "has returned from its function, but %s waits for it in %s"
                  .formatted(self, wait.call())));
    }
    return false;
  }

  /** Records that this rank's function has returned. */
  void leave() {
    hasLeft = true;
    peers.keySet().forEach(rank -> signals.accept(rank, new Signal.Left()));
  }

  /** Records the first fault, and spreads it. */
  void fail(Fault first) {
    if (fault.isEmpty()) {
      failAlone(first);
      peers.keySet().forEach(rank -> signals.accept(rank, new Signal.Failed(first)));
    }
  }

  /** Records a fault that does not concern the peers, unless they wait for this rank. */
  void failAlone(Fault first) {
    fault = fault.or(() -> Optional.of(first));
    mailbox.clear();
  }

  private ProcId proc(int rank) {
    return self.world().proc(rank);
  }
}
