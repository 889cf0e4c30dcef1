package io.rankmesh.internal.store;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.TestInbox;
import io.rankmesh.internal.code.CodeAgent;
import io.rankmesh.internal.protocol.StoredData.Bucket;
import io.rankmesh.internal.protocol.WorldRecord;
import java.util.List;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

class WorldCodeTest {
  private final TestInbox<CodeAgent.Command> agent = TestInbox.create();
  private final WorldCode code = new WorldCode(agent.getRef());

  @Test
  @DisplayName(
      "SY-11: a node that has missed the end of a world fetches the code of the next one with that name")
  void fetchesTheCodeOfALaterWorld() {
    WorldRecord.Created later = Records.withJars("train", 2);
    store(Records.withJars("train", 1));

    assertThat(store(later))
        .singleElement()
        .isInstanceOfSatisfying(
            CodeAgent.Load.class,
            load -> assertThat(load.jars()).isEqualTo(later.request().environment().code()));
    assertThat(store(later)).isEmpty();
    assertThat(store()).containsExactly(new CodeAgent.Release(later.world()));
  }

  private List<CodeAgent.Command> store(WorldRecord... worlds) {
    code.onBucket(new Bucket("mesh", 0, Records.VERSION, List.of(worlds)));
    return agent.getAllReceived();
  }
}
