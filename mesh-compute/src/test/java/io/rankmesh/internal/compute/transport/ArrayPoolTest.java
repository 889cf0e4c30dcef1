package io.rankmesh.internal.compute.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.internal.compute.graph.Primitive;
import org.junit.jupiter.api.Test;

class ArrayPoolTest {
  private static final int LENGTH = 50_001;

  @Test
  void givesAnArrayToOneUserAtATime() {
    ArrayPool.release(Primitive.INT, new int[LENGTH]);

    Object first = ArrayPool.acquire(Primitive.INT, LENGTH);

    assertThat(ArrayPool.acquire(Primitive.INT, LENGTH)).isNotSameAs(first);
  }

  @Test
  void givesOnlyTheRequestedTypeAndLength() {
    ArrayPool.release(Primitive.LONG, new long[LENGTH]);
    ArrayPool.release(Primitive.DOUBLE, new double[LENGTH + 1]);

    assertThat((double[]) ArrayPool.acquire(Primitive.DOUBLE, LENGTH)).hasSize(LENGTH);
  }
}
