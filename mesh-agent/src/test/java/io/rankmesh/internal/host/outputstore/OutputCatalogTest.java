package io.rankmesh.internal.host.outputstore;

import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.topology.ProcIncarnation;
import io.rankmesh.topology.WorldId;
import io.rankmesh.topology.WorldUid;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class OutputCatalogTest {
  private static final WorldId TRAIN = new WorldId("train");
  private static final ProcIncarnation FIRST = new ProcIncarnation(TRAIN.proc(0), 1);
  private static final ProcIncarnation SECOND = new ProcIncarnation(TRAIN.proc(0), 2);

  private final OutputCatalog catalog = new OutputCatalog();

  private void add(ProcIncarnation proc) {
    catalog.add(new StoredOutput(proc, WorldUid.NONE, Optional.empty(), Optional.empty()));
  }

  private List<ProcIncarnation> kept() {
    return catalog.all().stream().map(StoredOutput::proc).toList();
  }

  @Test
  void theLatestForgottenOutputOfARankIsKeptUntilItsWorldIsRemoved() {
    add(FIRST);
    add(SECOND);
    catalog.forget(FIRST);
    assertThat(kept()).containsExactly(FIRST, SECOND);

    catalog.forget(SECOND);
    assertThat(kept()).containsExactly(SECOND);

    catalog.remove(TRAIN);
    assertThat(kept()).isEmpty();
  }

  @Test
  void aProcThatIsForgottenAfterItsWorldWasRemovedHasNoOutput() {
    add(FIRST);
    catalog.remove(TRAIN);
    assertThat(kept()).containsExactly(FIRST);

    catalog.forget(FIRST);

    assertThat(kept()).isEmpty();
  }

  @Test
  void aWorldDoesNotHaveTheOutputOfARemovedOneWithItsName() {
    add(FIRST);
    catalog.stopped(TRAIN);
    catalog.remove(TRAIN);

    add(SECOND);

    assertThat(kept()).containsExactly(SECOND);
  }

  @Test
  void outputThatIsOwedToAReaderOutlivesItsWorld() {
    StoredOutput owed =
        new StoredOutput(FIRST, WorldUid.NONE, Optional.empty(), Optional.of("job"));
    catalog.add(owed);
    catalog.forget(FIRST);
    catalog.remove(TRAIN);
    assertThat(kept()).containsExactly(FIRST);

    catalog.settle(owed);

    assertThat(kept()).isEmpty();
  }
}
