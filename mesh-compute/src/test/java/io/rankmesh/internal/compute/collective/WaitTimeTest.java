package io.rankmesh.internal.compute.collective;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

class WaitTimeTest {
  @Test
  @DisplayName("overlapping waits count once, the current one counts, and gaps do not")
  void addsUpTheTimeWithAtLeastOneWait() {
    WaitTime time = new WaitTime();
    time.begin(-10);
    time.begin(0);
    time.end(10);
    time.end(20);
    assertThat(time.total(90)).hasNanos(30);

    time.begin(100);
    assertThat(time.total(105)).hasNanos(35);
  }
}
