package io.rankmesh.compute;

import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.compute.Matching.Wait;
import io.rankmesh.compute.Packet.Content;
import io.rankmesh.compute.Packet.Stream;
import io.rankmesh.topology.Shape;
import io.rankmesh.topology.Slice;
import io.rankmesh.topology.WorldId;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.stream.IntStream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

class MatchingTest {
  private static final Slice RANKS = Slice.all(Shape.of(3));

  private final Queue<Runnable> signalsInFlight = new ArrayDeque<>();
  private final List<Matching> ranks = IntStream.range(0, 3).mapToObj(this::rank).toList();

  private Matching rank(int rank) {
    return new Matching(
        new WorldId("w").proc(rank),
        true,
        (to, signal) -> signalsInFlight.add(() -> ranks.get(to).onSignal(rank, signal)));
  }

  private Wait receive(int rank, int source) {
    Matching own = ranks.get(rank);
    Call call = new Call(Group.of(RANKS, rank), "receive", 0);
    return own.begin(
        call, new int[] {source}, () -> own.mailbox().has(new Stream(source, "", 0)), 0);
  }

  private void arrive(int rank, int source) {
    ranks.get(rank).onArrived(new Content(new Stream(source, "", 0), "", ByteBuffer.allocate(0)));
  }

  private void probe(int rank, Wait wait) {
    ranks.get(rank).probe(wait, true);
    while (!signalsInFlight.isEmpty()) {
      signalsInFlight.remove().run();
    }
  }

  @Test
  @DisplayName("CO-7: a cycle of waits is no deadlock while a message is in flight or unread")
  void waitsForAMessageInFlight() {
    ranks.get(2).onSent(1, 0, 0);
    Wait first = receive(0, 1);
    receive(1, 2);
    receive(2, 0);

    probe(0, first);
    arrive(1, 2);
    probe(0, first);

    assertThat(ranks).allMatch(rank -> rank.fault().isEmpty());
  }

  @Test
  @DisplayName("CO-7: a deadlock is reported by a rank in it, and reaches those that wait for it")
  void spreadsADeadlock() {
    Wait outside = receive(0, 1);
    Wait inside = receive(1, 2);
    receive(2, 1);

    probe(0, outside);
    assertThat(ranks).allMatch(rank -> rank.fault().isEmpty());
    probe(1, inside);

    assertThat(ranks).allMatch(rank -> rank.fault().orElseThrow().rank() == 1);
  }

  @Test
  @DisplayName("CO-6: a peer that has stopped after its last message is no fault")
  void ignoresTheLossOfAPeerThatIsNotAwaited() {
    Matching own = ranks.get(0);
    Wait wait = receive(0, 1);
    arrive(0, 1);
    own.onProbed(1, Optional.of("it has stopped"));

    assertThat(own.isOver(wait)).isTrue();
    assertThat(own.fault()).isEmpty();

    own.take(new Stream(1, "", 0));
    assertThat(own.isOver(wait)).isFalse();
    assertThat(own.fault()).map(Fault::text).hasValue("w[1] is lost: it has stopped");
  }
}
