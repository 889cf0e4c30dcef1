package io.rankmesh.internal.stacks;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ThreadStacksTest {
  private static StackTraceElement[] callOfLambdaAt(String address) {
    return new StackTraceElement[] {
      new StackTraceElement("java.lang.Thread", "sleep", "Thread.java", 1),
      new StackTraceElement("app.Train$$Lambda$7/" + address, "accept", null, -1),
      new StackTraceElement("app.Train", "step", "Train.java", 2)
    };
  }

  @Test
  void showsTheSameStackWhateverTheAddressOfALambda() {
    assertThat(ThreadStacks.frames(callOfLambdaAt("0x01")))
        .isEqualTo(ThreadStacks.frames(callOfLambdaAt("0x02")))
        .containsExactly("java.lang.Thread.sleep(Thread.java:1)", "app.Train.step(Train.java:2)");
  }
}
