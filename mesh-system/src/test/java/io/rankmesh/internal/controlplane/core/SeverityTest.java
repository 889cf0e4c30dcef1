package io.rankmesh.internal.controlplane.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.admin.ProcExit;
import io.rankmesh.admin.ProcHealth;
import io.rankmesh.internal.controlplane.core.state.SupervisionLedger;
import java.util.List;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SeverityTest {
  private static final ProcHealth ALIVE = new ProcHealth.Alive();

  /**
   * The resulting health for each known health (first column) and each reported health (other
   * columns).
   */
  @ParameterizedTest(name = "{0}")
  @CsvSource(
      textBlock =
          """
          # known,     alive,   unreachable, failure, removed, exited
          alive,       alive,   unreachable, failure, removed, exited
          unreachable, alive,   unreachable, failure, removed, exited
          failure,     failure, failure,     failure, removed, exited
          removed,     removed, removed,     removed, removed, exited
          exited,      exited,  exited,      exited,  exited,  exited
          """)
  @DisplayName("SA-10: the worse health is kept, and only an unreachable proc can recover")
  void theWorseStays(
      String known,
      String afterAlive,
      String afterUnreachable,
      String afterFailure,
      String afterRemoved,
      String afterExited) {
    List<String> heard = List.of("alive", "unreachable", "failure", "removed", "exited");
    List<String> after =
        List.of(afterAlive, afterUnreachable, afterFailure, afterRemoved, afterExited);
    for (int i = 0; i < heard.size(); i++) {
      assertThat(SupervisionLedger.after(health(known), health(heard.get(i))))
          .as("%s, then %s", known, heard.get(i))
          .isEqualTo(health(after.get(i)));
    }
  }

  @Test
  void theTableHasEveryKindOfHealth() {
    List<Class<?>> inTable =
        List.of(
            ALIVE.getClass(),
            health("unreachable").getClass(),
            health("removed").getClass(),
            health("failure").getClass(),
            health("exited").getClass(),
            health("completed").getClass());

    // A rank that was ended on request is not supervised until it has joined again.
    assertThat(ProcHealth.class.getPermittedSubclasses())
        .filteredOn(kind -> kind != ProcHealth.Restarting.class)
        .filteredOn(kind -> kind != ProcHealth.Stopped.class)
        .filteredOn(kind -> kind != ProcHealth.Superseded.class) // only subscribers infer it
        .containsExactlyInAnyOrderElementsOf(inTable);
  }

  @Test
  @DisplayName("SA-10: the first cause of a loss is kept")
  void theFirstCauseIsKept() {
    ProcHealth first = new ProcHealth.Exited(exit(1));

    assertThat(SupervisionLedger.after(first, new ProcHealth.Exited(exit(137)))).isSameAs(first);
    assertThat(
            SupervisionLedger.after(
                new ProcHealth.ConnectionFailure("timed out"),
                new ProcHealth.ConnectionFailure("overflow")))
        .isEqualTo(new ProcHealth.ConnectionFailure("timed out"));
  }

  @Test
  void onlyAnEndOrARemovedNodeIsFinal() {
    assertThat(List.of("exited", "completed", "removed"))
        .allMatch(name -> SupervisionLedger.isFinal(health(name)));
    assertThat(List.of("alive", "unreachable", "failure"))
        .noneMatch(name -> SupervisionLedger.isFinal(health(name)));
  }

  private static ProcHealth health(String name) {
    return switch (name) {
      case "alive" -> ALIVE;
      case "unreachable" -> new ProcHealth.Unreachable();
      case "removed" -> new ProcHealth.Expired();
      case "failure" -> new ProcHealth.ConnectionFailure("timed out");
      case "completed" -> new ProcHealth.Completed();
      case "exited" -> new ProcHealth.Exited(exit(1));
      default -> throw new IllegalArgumentException(name);
    };
  }

  private static ProcExit exit(int code) {
    return new ProcExit(new ProcExit.Outcome.Exited(code), List.of());
  }
}
