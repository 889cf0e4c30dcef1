package io.rankmesh.internal.compute.task;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.function.Supplier;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class SpillFileTest {
  @AutoClose private final SpillFile file = new SpillFile();

  @Test
  void overwritesNoUnreadResult() {
    Supplier<byte[]> first = file.add(new byte[] {1, 1}).orElseThrow();
    Supplier<byte[]> second = file.add(new byte[] {2}).orElseThrow();
    assertThat(second.get()).containsExactly(2);

    Supplier<byte[]> third = file.add(new byte[] {3, 3, 3}).orElseThrow();

    assertThat(first.get()).containsExactly(1, 1);
    assertThat(third.get()).containsExactly(3, 3, 3);
  }
}
