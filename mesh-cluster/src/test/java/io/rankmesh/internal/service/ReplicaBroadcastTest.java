package io.rankmesh.internal.service;

import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.Gathered;
import io.rankmesh.Reply;
import io.rankmesh.actor.FailureCause.MemberUnavailable;
import io.rankmesh.internal.ask.Affinity;
import io.rankmesh.internal.ask.ReplySink;
import io.rankmesh.internal.messaging.Directory;
import io.rankmesh.internal.messaging.Receivers;
import io.rankmesh.internal.messaging.ReplicaGroups;
import io.rankmesh.topology.ActorId;
import io.rankmesh.topology.Shape;
import io.rankmesh.topology.Slice;
import io.rankmesh.topology.WorldId;
import java.util.HashSet;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** A plain ask to one shard, whose replica 1 is still optional when it is sent. */
class ReplicaBroadcastTest {
  private static final Reply<String> FAILURE =
      new Reply.Failure<>(/* rank= */ 1, new MemberUnavailable("withdrawn"), "withdrawn");

  private final Set<Integer> required = new HashSet<>(Set.of(0));
  private final Directory directory =
      new Directory() {
        @Override
        public Location locate(ActorId member) {
          return new Location.ComingBack(true);
        }

        @Override
        public boolean isRequired(int rank) {
          return required.contains(rank);
        }
      };
  private final ReplicaBroadcast<String, Gathered<String>> ask =
      ReplicaBroadcast.byShard(
          Receivers.of(
              directory,
              new WorldId("index"),
              Slice.all(Shape.of(1)),
              new ReplicaGroups(/* count= */ 1, _ -> IntStream.of(0, 1))),
          Affinity.NONE,
          ReplySink.gather(1, all -> all));

  @Test
  void aReplicaThatBecomesRequiredLaterDoesNotFailIt() {
    required.add(1);

    ask.onReply(/* position= */ 1, FAILURE);
    ask.onReply(/* position= */ 0, new Reply.Value<>("old"));

    assertThat(ask.result().successes()).containsExactly("old");
  }

  @Test
  void itDoesNotWaitForAReplicaThatBecomesRequiredLater() {
    required.add(1);

    ask.onReply(/* position= */ 0, new Reply.Value<>("old"));

    assertThat(ask.advance()).isTrue();
  }

  @Test
  void itWaitsForTheNewReplicaIfTheOldOneIsGivenUp() {
    required.add(1);
    required.remove(0);

    ask.onReply(/* position= */ 0, FAILURE);
    assertThat(ask.advance()).isFalse();

    ask.onReply(/* position= */ 1, new Reply.Value<>("new"));
    assertThat(ask.result().successes()).containsExactly("new");
  }
}
