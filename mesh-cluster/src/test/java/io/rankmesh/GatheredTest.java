package io.rankmesh;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rankmesh.actor.FailureCause;
import io.rankmesh.topology.ProcId;
import io.rankmesh.topology.ValueMesh;
import java.util.List;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

class GatheredTest {
  @Test
  void equalFailuresOfMembersOnDifferentNodesAreListedOnce() {
    List<Reply<String>> answers =
        List.of(
            failure(0, "index[0] (shard 0, node ash:25520): did not reply"),
            failure(1, "index[1] (shard 1, node birch:25520): did not reply"));

    assertThatThrownBy(new Gathered<>(ValueMesh.of(2, answers::get))::valuesOrThrow)
        .message()
        .containsOnlyOnce("did not reply");
  }

  @Test
  @DisplayName("the error of a gather starts with the cause, and has equal ones once")
  void theErrorStartsWithTheCause() {
    List<Reply<String>> answers =
        List.of(
            failure(0, "train[0].a[0]: did not reply within 5000 ms"),
            new Reply.Value<>("fine"),
            failure(2, "train[2].a[0]: did not reply within 5001 ms"),
            new Reply.Failure<>(
                3,
                new FailureCause.ProcLost(ProcId.parse("train[3]"), "was killed by signal 9"),
                "proc train[3] was killed by signal 9\n  so train[3].a[0]: did not reply"),
            failure(4, "something else"));

    assertThatThrownBy(new Gathered<>(ValueMesh.of(5, answers::get))::valuesOrThrow)
        .isInstanceOfSatisfying(
            MeshException.class,
            error ->
                assertThat(error.causes())
                    .hasSize(4)
                    .element(2)
                    .isInstanceOf(FailureCause.ProcLost.class))
        .hasMessage(
            """
            proc train[3] was killed by signal 9
              so train[3].a[0]: did not reply
            something else
            train[0].a[0]: did not reply within 5000 ms, and 1 more rank (2)\
            """);
  }

  private static Reply<String> failure(int rank, String cause) {
    return new Reply.Failure<>(rank, new FailureCause.NoReply("did not reply"), cause);
  }
}
