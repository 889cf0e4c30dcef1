package io.rankmesh.internal.link.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.internal.link.core.Chunk.PayloadType;
import java.util.Random;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

class TypeNumbersTest {
  private final TypeNumbers numbers = new TypeNumbers();

  @Test
  @DisplayName("RT-5: only the first message of a type names it")
  void namesATypeOnce() {
    assertThat(numbers.add(new PayloadType(1, "type"))).isTrue();
    assertThat(numbers.add(new PayloadType(1, "type"))).isFalse();
    assertThat(numbers.add(new PayloadType(2, "type"))).isTrue();
    assertThat(numbers.add(new PayloadType(1, "type"))).isFalse();
  }

  @Test
  @DisplayName("RT-5: a receiver knows the type of each message, even if numbers are reused")
  void namesATypeAgainWhenItsNumberIsReused() {
    PayloadType[] known = new PayloadType[TypeNumbers.TABLE];
    Random random = new Random(1);
    for (int i = 0; i < 20_000; i++) {
      PayloadType type = new PayloadType(random.nextInt(2 * TypeNumbers.TABLE), "type");
      if (numbers.add(type)) {
        known[numbers.numberOf(type)] = type;
      }
      assertThat(known[numbers.numberOf(type)]).isEqualTo(type);
    }
  }
}
