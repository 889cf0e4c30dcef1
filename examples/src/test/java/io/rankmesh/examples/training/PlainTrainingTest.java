package io.rankmesh.examples.training;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import akka.actor.typed.ActorSystem;
import akka.cluster.typed.Cluster;
import akka.cluster.typed.Join;
import io.rankmesh.testing.Waiting;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks that the training in plain Akka, which serves as a comparison, is correct. */
@Tag("faults")
class PlainTrainingTest {
  @Test
  @DisplayName("Training in plain Akka has the same loss as training in one place")
  void hasTheSameLoss() {
    ActorSystem<Void> first = PlainTraining.node(0, 0, 2);
    Cluster cluster = Cluster.get(first);
    cluster.manager().tell(Join.create(cluster.selfMember().address()));
    ActorSystem<Void> second =
        PlainTraining.node(0, cluster.selfMember().address().getPort().orElseThrow(), 2);
    try {
      PlainTraining.Job job = new PlainTraining.Job(2, 2, 400, 20, new CompletableFuture<>());
      PlainTraining.start(first, job);

      List<Double> losses = Waiting.get(job.lossOfHosts());

      double sequential = Logistic.sequentialLoss(400, 20);
      assertThat(losses).hasSize(2);
      assertThat(losses.get(0) + losses.get(1)).isCloseTo(sequential, within(1e-12 * sequential));
    } finally {
      second.terminate();
      first.terminate();
      Waiting.get(second.getWhenTerminated());
      Waiting.get(first.getWhenTerminated());
    }
  }
}
