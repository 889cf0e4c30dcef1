package io.rankmesh.internal.ask;

import io.rankmesh.internal.client.WorldClient;
import io.rankmesh.internal.messaging.Receivers;
import io.rankmesh.internal.messaging.ReplyRefs;
import io.rankmesh.internal.protocol.AskFailure;
import io.rankmesh.protocol.routing.MessageEnvelope;
import java.util.BitSet;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;

/**
 * What is left of an ask that has ended early, such as by a cancellation. Its receivers keep their
 * requests until they reply or the timeout has passed, so it counts as memory for that long.
 * Thread-safe.
 */
final class AbandonedAsk implements Consumer<Object> {
  private final ReplyRefs refs;
  private final String id;
  private final Receivers receivers;
  private final AskMemory memory;
  private final AskTimers timers;
  private final BitSet outstanding = new BitSet();

  AbandonedAsk(WorldClient world, LongSupplier clock, String id, Receivers receivers) {
    this.refs = world.router().refs();
    this.id = id;
    this.receivers = receivers;
    this.memory = new AskMemory(world.router().links().sendMemory(), receivers);
    this.timers = new AskTimers(world.controlPlaneClient(), clock);
  }

  /** Takes over the replies of the receivers at these positions, until a time of the clock. */
  synchronized void await(int[] positions, long timeoutAt) {
    IntStream.of(positions).forEach(outstanding::set);
    memory.chargeTo(outstanding.nextSetBit(0));
    refs.open(id, this);
    timers.at(timeoutAt, this::end);
    timers.start();
  }

  @Override
  public synchronized void accept(Object message) {
    int position =
        switch (message) {
          case MessageEnvelope reply -> receivers.position(ReplyReader.rankOf(reply));
          case AskFailure failure -> receivers.position(failure.rank());
          default -> -1;
        };
    if (position >= 0) {
      outstanding.clear(position);
      memory.chargeTo(outstanding.nextSetBit(0));
      if (outstanding.isEmpty()) {
        end();
      }
    }
  }

  private void end() {
    refs.close(id, this);
    timers.cancel();
    memory.release();
  }
}
