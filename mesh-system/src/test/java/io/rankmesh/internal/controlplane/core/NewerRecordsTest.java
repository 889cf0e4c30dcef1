package io.rankmesh.internal.controlplane.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.internal.protocol.WorldRecord;
import io.rankmesh.protocol.Epoch;
import io.rankmesh.protocol.Epoch.RecordVersion;
import io.rankmesh.topology.WorldId;
import io.rankmesh.topology.WorldId.WorldUid;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

class NewerRecordsTest {
  private static final WorldRecord A = record("a", 5, 2);
  private static final WorldRecord B = record("b", 5, 9);

  @Test
  @DisplayName("SA-19: an empty store is filled with the newest copy of each world")
  void anEmptyStoreGetsTheNewestCopies() {
    List<WorldRecord> copies = List.of(record("a", 5, 1), B, A, record("a", 4, 99));

    assertThat(NewerRecords.of(copies, List.of())).containsExactly(A, B);
  }

  @Test
  @DisplayName("SA-19: an old record is replaced by a newer copy, and a newer one is kept")
  void onlyNewerCopiesReplaceRecords() {
    WorldRecord newer = record("a", 6, 1);

    assertThat(NewerRecords.of(List.of(newer), List.of(A, B))).containsExactly(newer);
    assertThat(NewerRecords.of(List.of(A, B), List.of(newer, B))).isEmpty();
    assertThat(NewerRecords.of(List.of(), List.of(A, B))).isEmpty();
  }

  private static WorldRecord record(String world, long epoch, long revision) {
    RecordVersion version = new RecordVersion(new Epoch(epoch), revision);
    return new WorldRecord.Ended(
        version, new WorldId(world), WorldUid.NONE, 1, Instant.EPOCH, List.of(), Optional.empty());
  }
}
