package io.rankmesh.actor;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

class StatusTest {
  private static final List<Status> ORDER =
      List.of(
          new Status.NotExist(),
          new Status.Initializing(),
          new Status.Running(),
          new Status.Stopping(),
          new Status.Stopped(),
          new Status.Failed("out of memory"),
          new Status.Timeout(Duration.ofSeconds(2)));

  @Test
  @DisplayName(
      "Unknown < NotExist < Initializing < Running < Stopping < Stopped < Failed < Timeout")
  void stagesAreOrdered() {
    assertThat(ORDER).extracting(Status::stage).containsExactly(0, 1, 2, 3, 4, 5, 6);
    assertThat(new Status.Unknown().stage()).isNegative();
  }

  @Test
  void everyStatusExceptUnknownIsOrdered() {
    assertThat(Status.class.getPermittedSubclasses())
        .hasSize(ORDER.size() + 1)
        .contains(Status.Unknown.class)
        .containsAll(ORDER.stream().<Class<?>>map(Status::getClass).toList());
  }

  @Test
  void isFormattedAsText() {
    assertThat(ORDER)
        .extracting(Status::toString)
        .containsExactly(
            "NotExist",
            "Initializing",
            "Running",
            "Stopping",
            "Stopped",
            "Failed: out of memory",
            "Timeout after 2000 ms");
    assertThat(new Status.Unknown()).hasToString("Unknown");
  }
}
