package io.rankmesh.internal.link.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ReassemblyTest {
  private static final int LARGE = 3 * TestLink.FRAME;

  private final TestLink link = new TestLink(TestLink.limits(10, LARGE));

  private static Chunk.Fragment fragment(int arrayLength, int length) {
    return new Chunk.Fragment(1, arrayLength, ByteBuffer.allocate(length));
  }

  private static Reassembly ofTenBytesInTwoArrays() {
    var head =
        new Chunk.Head(List.of(0), 0, Optional.empty(), Optional.empty(), Optional.empty(), false);
    return new Reassembly(new Chunk.Announcement(head, 10, 2), true);
  }

  @Test
  @DisplayName("a sender can't make the receiver allocate more than it has announced")
  void refusesArraysBeyondTheAnnouncement() {
    Reassembly message = ofTenBytesInTwoArrays();
    message.add(fragment(6, 6));

    assertThatIllegalArgumentException().isThrownBy(() -> message.add(fragment(5, 1)));
  }

  @Test
  @DisplayName("a fragment that exceeds its array is refused")
  void refusesAFragmentBeyondItsArray() {
    Reassembly message = ofTenBytesInTwoArrays();
    message.add(fragment(6, 4));

    assertThatIllegalArgumentException().isThrownBy(() -> message.add(fragment(6, 3)));
  }

  @Test
  @DisplayName("memory is granted up to its limit, in the order of the requests")
  void grantsInOrder() {
    ReassemblyMemory memory = new ReassemblyMemory(10);
    List<String> granted = new ArrayList<>();
    memory.reserve(6, () -> granted.add("first"));
    var withdrawn = memory.reserve(5, () -> granted.add("withdrawn"));
    memory.reserve(4, () -> granted.add("last"));
    assertThat(granted).containsExactly("first");

    withdrawn.release();

    assertThat(granted).containsExactly("first", "last");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  @DisplayName("a complete message that is dropped frees its memory, whichever node exits")
  void aDroppedMessageFreesItsMemory(boolean hasSenderExited) {
    link.readers = neverRuns -> {};
    link.box(1);
    link.post(1, TestLink.target(1), LARGE);
    link.exchange();
    var next = link.memory.reserve(LARGE, () -> {});
    assertThat(next.isGranted()).isFalse();

    if (hasSenderExited) {
      link.receiver.free(link.now + link.limits.echoTtl());
    } else {
      link.receiver.close();
    }

    assertThat(next.isGranted()).isTrue();
  }

  @Test
  @DisplayName(
      "a large reply that is being read outlasts its sender, and a partial message does not")
  void aCompleteReplyOutlastsItsSender() {
    Target replies = new Target(TestLink.target(9).port(), Target.FOR_REPLIES, "replies");
    List<Runnable> reads = new ArrayList<>();
    link.readers = reads::add;
    link.box(replies);
    link.post(1, replies, LARGE);
    link.post(2, TestLink.target(1), LARGE);
    link.exchange();
    var next = link.memory.reserve(LARGE, () -> {});

    link.pass(1000);
    link.receiver.free(link.now);
    assertThat(next.isGranted()).isFalse();
    reads.forEach(Runnable::run);
    link.receiver.poll(link.now);

    assertThat(link.box(replies).messages).containsExactly(1);
    assertThat(next.isGranted()).isTrue();
  }
}
