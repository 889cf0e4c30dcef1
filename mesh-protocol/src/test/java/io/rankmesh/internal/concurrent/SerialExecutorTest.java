package io.rankmesh.internal.concurrent;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class SerialExecutorTest {
  private final List<Runnable> submitted = new ArrayList<>();
  private final List<Integer> ran = new ArrayList<>();
  private final SerialExecutor serial = new SerialExecutor(submitted::add);

  @Test
  void continuesAfterATaskThatThrows() {
    serial.execute(() -> {
      throw new AssertionError("broken");
    });
    serial.execute(() -> ran.add(1));
    submitted.remove(0).run();
    serial.execute(() -> ran.add(2));
    submitted.remove(0).run();

    assertThat(ran).containsExactly(1, 2);
  }

  @Test
  void laterTasksWaitForTheFirst() {
    SerialExecutor direct = new SerialExecutor(Runnable::run);

    direct.runFirst(() -> {
      direct.execute(() -> ran.add(2));
      ran.add(1);
    });

    assertThat(ran).containsExactly(1, 2);
  }
}
