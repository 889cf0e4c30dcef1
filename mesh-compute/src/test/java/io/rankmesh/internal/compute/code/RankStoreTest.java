package io.rankmesh.internal.compute.code;

import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.testing.Defect;
import io.rankmesh.topology.ProcId;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class RankStoreTest {
  @ParameterizedTest
  @EnumSource(Defect.class)
  void closesTheOtherValuesWhateverOneThrows(Defect defect) throws Exception {
    RankStore store = new RankStore(ProcId.parse("train[0]"));
    AtomicBoolean isClosed = new AtomicBoolean();
    store.get("older", () -> (AutoCloseable) () -> isClosed.set(true));
    store.get("newer", () -> (AutoCloseable) defect::raise);

    store.onProcStopped();

    assertThat(isClosed).isTrue();
  }
}
