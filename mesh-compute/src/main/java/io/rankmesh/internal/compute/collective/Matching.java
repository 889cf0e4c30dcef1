package io.rankmesh.internal.compute.collective;

import io.rankmesh.internal.compute.collective.Packet.Content;
import io.rankmesh.internal.compute.collective.Packet.Sequence;
import io.rankmesh.internal.compute.collective.Packet.Stream;
import io.rankmesh.internal.compute.collective.PeerMessage.Chain;
import io.rankmesh.internal.compute.collective.Peers.Loss;
import io.rankmesh.topology.ProcId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;

/**
 * Decides for an {@link Endpoint} whether a blocked send or receive can continue, or never will.
 * Ranks are numbered as in the world. Not thread-safe.
 *
 * <p>A rank that waits probes the peer that it waits for, and so learns that the peer has left,
 * failed or is gone. A failure also spreads to the first peers that a rank has talked to. Deadlocks
 * are found by edge chasing (Chandy, Misra and Haas, "Distributed Deadlock Detection", 1983): a
 * waiting rank forwards a probe if no packet is in flight between it and the rank that sent it.
 */
final class Matching {
  /**
   * How many bytes a sender may send beyond its flow-control limit to a rank whose function has
   * returned. That rank discards them.
   */
  private static final long DISCARDED_BYTES = 64 << 20;

  /**
   * How many peers a rank notifies when its function returns or fails. The others find out when
   * they wait for it.
   */
  private static final int NOTIFIED = 16;

  /**
   * The bytes that each message counts against the {@link ReceiveBudget} in addition to its body.
   */
  private static final int OVERHEAD_BYTES = 200;

  /** The maximum number of blocked calls that the error message of a deadlock lists. */
  private static final int DESCRIBED = 8;

  private final ProcId self;
  private final boolean isSingleThreaded;
  private final BiConsumer<Integer, PeerMessage> signals;
  private final Mailbox mailbox = new Mailbox();
  private final ReceiveBudget budget;
  private final Map<Integer, Peer> peers = new LinkedHashMap<>();
  private final List<Wait> waits = new ArrayList<>();

  /**
   * The senders, each with a group and tag, that may exceed this rank's {@link ReceiveBudget} by
   * one message, because a receive call is waiting for it.
   */
  private final Set<Stream> overdrawn = new HashSet<>();

  /**
   * The message that a {@code sendReceive} will receive after its send. It is not a {@link Wait},
   * because the rank is not blocked on it yet, and so can't be in a deadlock through it.
   */
  private Optional<Stream> expected = Optional.empty();

  private Optional<Fault> fault = Optional.empty();
  private boolean hasLeft;
  private long lastWaitId;

  /**
   * A blocked send or receive.
   *
   * @param peers the ranks of which any one can end the wait
   * @param isReceive whether it waits for a message, rather than for permission to send
   * @param sinceNanos when it began, as a value of {@link System#nanoTime}
   */
  record Wait(
      long id, Call call, int[] peers, boolean isReceive, BooleanSupplier isOver, long sinceNanos) {
    boolean needs(Stream stream) {
      return isReceive
          && call.tag() == stream.tag()
          && call.group().id().equals(stream.group())
          && IntStream.of(peers).anyMatch(rank -> rank == stream.source())
          && !isOver.getAsBoolean();
    }
  }

  private static final class Peer {
    private final Map<Sequence, Integer> numbered = new HashMap<>();
    private final Map<Sequence, Integer> expected = new HashMap<>();
    private long sent; // packets that can end a wait: data, credit and requests for credit
    private long received;
    private long reservedBytes; // the total size of the messages to this peer
    private long limitBytes;
    private boolean hasLeft;
    private boolean isProbed; // whether a probe to this peer is in flight
    private Optional<Loss> loss = Optional.empty();
  }

  /**
   * Creates the send and receive bookkeeping of the rank {@code self}.
   *
   * @param isSingleThreaded whether a rank that waits can't send, so that a cycle is a deadlock
   * @param size the number of ranks that may send to it
   * @param budgetBytes the memory for the messages that it has not received yet
   * @param signals sends a control message to a rank
   */
  Matching(
      ProcId self,
      boolean isSingleThreaded,
      int size,
      LongSupplier budgetBytes,
      BiConsumer<Integer, PeerMessage> signals) {
    this.budget =
        new ReceiveBudget(
            size, budgetBytes, (rank, limit) -> sendCounted(rank, new PeerMessage.Credit(limit)));
    this.self = self;
    this.isSingleThreaded = isSingleThreaded;
    this.signals = signals;
  }

  private Peer peer(int rank) {
    return peers.computeIfAbsent(rank, first -> new Peer());
  }

  /** Tells a peer if this rank has failed or returned, so that the peer does not wait in vain. */
  private void notifyIfEnded(int rank) {
    if (fault.isPresent()) {
      signals.accept(rank, new PeerMessage.Failed(fault.get()));
    } else if (hasLeft) {
      signals.accept(rank, new PeerMessage.Left());
    }
  }

  private void notifyNeighbours() {
    peers.keySet().stream().limit(NOTIFIED).forEach(this::notifyIfEnded);
  }

  Mailbox mailbox() {
    return mailbox;
  }

  Optional<Fault> fault() {
    return fault;
  }

  boolean hasEnded() {
    return hasLeft || fault.isPresent();
  }

  List<Wait> waits() {
    return List.copyOf(waits);
  }

  private void sendCounted(int rank, PeerMessage signal) {
    peer(rank).sent++;
    signals.accept(rank, signal);
  }

  /**
   * Reserves room for a message in its receiver's {@link ReceiveBudget}, and asks the receiver for
   * more if necessary. Returns a condition that holds once the message may be sent.
   */
  BooleanSupplier reserve(int destination, Stream stream, long bytes) {
    Peer peer = peer(destination);
    peer.reservedBytes += bytes + OVERHEAD_BYTES;
    long needed = peer.reservedBytes;
    BooleanSupplier hasRoom =
        () ->
            needed
                <= Math.max(peer.limitBytes, budget.initialLimit())
                    + (peer.hasLeft ? DISCARDED_BYTES : 0);
    if (!hasRoom.getAsBoolean()) {
      sendCounted(destination, new PeerMessage.Blocked(stream, needed));
    }
    return hasRoom;
  }

  /**
   * Records which message a {@code sendReceive} will receive after its send, or clears that record.
   * The message may exceed the {@link ReceiveBudget}, so that its sender need not wait for this
   * rank's send to finish.
   */
  void expect(Optional<Stream> stream) {
    expected = stream;
    grant();
  }

  private void grant() {
    if (!hasEnded()) {
      budget.grant(stream -> isStarvedOf(stream) && overdrawn.add(stream));
    }
  }

  /**
   * Returns whether a receive call needs a message with this sender, group and tag, and no sender
   * may yet exceed the buffer limit ({@link ReceiveBudget}) for that call.
   */
  private boolean isStarvedOf(Stream stream) {
    return (expected.equals(Optional.of(stream)) && !mailbox.has(stream))
        || waits.stream()
            .anyMatch(wait -> wait.needs(stream) && overdrawn.stream().noneMatch(wait::needs));
  }

  /** Counts an outgoing packet, and returns its sequence number. */
  int onSent(int destination, Stream stream) {
    Peer peer = peer(destination);
    peer.sent++;
    return peer.numbered.merge(Sequence.of(stream), 1, Integer::sum) - 1;
  }

  /**
   * Puts an incoming packet into the mailbox. Packets after a gap in the sequence are dropped;
   * their sender reports the loss.
   */
  void onArrived(Content content) {
    Peer peer = peer(content.stream().source());
    Sequence sequence = Sequence.of(content.stream());
    if (fault.isEmpty() && content.number() == peer.expected.getOrDefault(sequence, 0)) {
      peer.expected.put(sequence, content.number() + 1);
      peer.received++;
      overdrawn.remove(content.stream());
      mailbox.add(hasLeft ? content.withoutBody() : content);
    }
    if (sequence.isCollective()) {
      notifyIfEnded(content.stream().source());
    }
  }

  /**
   * Removes the next packet with this sender, group and tag from the mailbox, and frees its room in
   * the {@link ReceiveBudget}. Collectives bypass that budget, because their senders can't run
   * ahead.
   */
  Content take(Stream stream) {
    Content content = mailbox.take(stream);
    if (stream.tag() != Packet.COLLECTIVE) {
      budget.onReceived(stream.source(), content.body().remaining() + OVERHEAD_BYTES);
      grant();
    }
    return content;
  }

  void onSignal(int source, PeerMessage signal) {
    Peer peer = peer(source);
    switch (signal) {
      case PeerMessage.Credit credit -> {
        peer.received++;
        peer.limitBytes = Math.max(peer.limitBytes, credit.limit());
      }
      case PeerMessage.Blocked blocked -> {
        peer.received++;
        budget.onBlocked(blocked.stream(), blocked.limit());
        grant();
        notifyIfEnded(source);
      }
      case PeerMessage.Left _ -> peer.hasLeft = true;
      case PeerMessage.Failed failed -> fail(failed.fault());
      case PeerMessage.Probe probe -> {
        notifyIfEnded(source);
        boolean isNothingInFlight = probe.received() == peer.sent && probe.sent() == peer.received;
        probe.chain().filter(chain -> isNothingInFlight).ifPresent(this::chase);
      }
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
                "is in a deadlock: %s%s. Check that the calls of these ranks match. If one waits in send, use sendReceive, send less than %s MiB ahead, or raise -Xmx"
                    .formatted(
                        String.join("; ", chain.calls()),
                        more,
                        Math.max(1, budget.poolBytes() >> 20))));
      }
    }
  }

  /**
   * Appends this rank's blocked call to a {@link Chain} of ranks that wait for each other, to
   * detect a deadlock. Returns empty if the chain would exceed the number of ranks, because it then
   * loops without reaching its first rank.
   */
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

  /**
   * Sends a {@link PeerMessage.Probe} to the ranks that a blocked call waits for, to learn whether
   * they are still running.
   */
  void probe(Wait wait, boolean looksForDeadlock) {
    Optional<Chain> chain =
        looksForDeadlock && isSingleThreaded && wait.peers().length == 1
            ? extend(new Chain(self.rank().value(), wait.id(), 0, List.of()), wait)
            : Optional.empty();
    for (int rank : wait.peers()) {
      Peer peer = peer(rank);
      if (!peer.hasLeft && peer.loss.isEmpty() && (!peer.isProbed || chain.isPresent())) {
        sendProbe(rank, chain);
      }
    }
  }

  private void sendProbe(int rank, Optional<Chain> chain) {
    Peer peer = peer(rank);
    peer.isProbed = true;
    signals.accept(rank, new PeerMessage.Probe(peer.received, peer.sent, chain));
  }

  /**
   * Handles the delivery or loss of a control message to a peer. A lost {@link PeerMessage.Probe}
   * fails this rank only if it waits for that peer. A lost {@code Left} or {@code Failed} is
   * ignored, because the peer's next probe makes this rank send it again.
   */
  void onOutcome(int rank, PeerMessage signal, Optional<Loss> returned) {
    Peer peer = peer(rank);
    if (signal instanceof PeerMessage.Probe) {
      peer.isProbed = false;
      peer.loss = peer.loss.or(() -> returned);
    } else if (signal instanceof PeerMessage.Credit || signal instanceof PeerMessage.Blocked) {
      returned.filter(why -> !why.isOrderly()).map(Loss::fault).ifPresent(this::fail);
    }
  }

  Wait begin(Call call, int[] peers, boolean isReceive, BooleanSupplier isOver, long nowNanos) {
    Wait wait = new Wait(++lastWaitId, call, peers, isReceive, isOver, nowNanos);
    waits.add(wait);
    grant();
    return wait;
  }

  void end(Wait wait) {
    waits.removeIf(other -> other.id() == wait.id());
  }

  /**
   * Returns whether a blocked send or receive can continue. Fails this rank if the call never can,
   * such as when its peers have returned or are lost.
   */
  boolean isOver(Wait wait) {
    if (wait.isOver().getAsBoolean()) {
      return true;
    }
    boolean areAllGone =
        IntStream.of(wait.peers())
            .mapToObj(this::peer)
            .allMatch(peer -> peer.hasLeft || peer.loss.isPresent());
    for (int rank : wait.peers()) {
      peer(rank)
          .loss
          .filter(why -> areAllGone || !why.isOrderly())
          .ifPresent(why -> fail(why.fault()));
    }
    if (areAllGone) {
      fail(
          Fault.of(
              proc(wait.peers()[0]),
              "has returned from its function, but %s waits for it in %s"
                  .formatted(self, wait.call())));
    } else if (isSingleThreaded
        && wait.isReceive()
        && IntStream.of(wait.peers()).allMatch(rank -> budget.blocks(rank) || peer(rank).hasLeft)) {
      fail(
          Fault.of(
              self,
              "is in a deadlock: it waits in %s, but has no room for the messages that its peers send first. Receive those earlier, send less than %s MiB ahead, or raise -Xmx"
                  .formatted(wait.call(), Math.max(1, budget.poolBytes() >> 20))));
    }
    return false;
  }

  /** Records that this rank's function has returned. */
  void leave() {
    hasLeft = true;
    notifyNeighbours();
  }

  /** Fails this rank and notifies up to {@link #NOTIFIED} peers, unless it has failed already. */
  void fail(Fault first) {
    if (fault.isEmpty()) {
      failAlone(first);
      notifyNeighbours();
    }
  }

  /**
   * Fails this rank without notifying its peers. The peers learn of the fault only if they wait for
   * this rank.
   */
  void failAlone(Fault first) {
    fault = fault.or(() -> Optional.of(first));
    mailbox.clear();
  }

  private ProcId proc(int rank) {
    return self.world().proc(rank);
  }
}
