package io.rankmesh.internal.compute.collective;

import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.rankmesh.internal.compute.graph.Primitive;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class BodyTest {
  @ParameterizedTest
  @ValueSource(ints = {1 << 28, 1 << 29})
  @DisplayName(
      "a message of 2 GiB or more is refused with the remedy, even if its size overflows an int")
  void refusesTwoGibibytes(int doubles) {
    Body body = Body.of(Primitive.DOUBLE, new double[0], 0, doubles);

    assertThatIllegalArgumentException()
        .isThrownBy(body::toBuffer)
        .withMessageContaining("send the array in parts");
  }
}
