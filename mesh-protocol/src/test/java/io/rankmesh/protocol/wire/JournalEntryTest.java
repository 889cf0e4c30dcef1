package io.rankmesh.protocol.wire;

import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.admin.JournalEntry;
import io.rankmesh.admin.WorldEvent;
import io.rankmesh.topology.WorldId;
import java.time.Instant;
import java.util.stream.Stream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The JSON form of events in a journal. */
class JournalEntryTest {
  private static final Instant TIME = Instant.parse("2026-12-24T03:04:05.678901Z");

  private static final MeshWire wire = MeshWire.SHARED;

  static Stream<Class<?>> events() {
    return ProtocolTypes.variants(WorldEvent.class).stream();
  }

  @ParameterizedTest(name = "SY-5: {0}")
  @MethodSource("events")
  void everyEventIsReadAsItWasWritten(Class<?> type) {
    assertThat(wire.samples(type))
        .isNotEmpty()
        .allSatisfy(
            event -> {
              JournalEntry entry = new JournalEntry(TIME, 7, (WorldEvent) event);
              assertThat(entry.toJson()).doesNotContain("\n");
              assertThat(JournalEntry.parse(entry.toJson())).contains(entry);
            });
  }

  @Test
  @DisplayName("SY-5: an entry has a time, a number and an event with its type")
  void isReadable() {
    JournalEntry stopped = new JournalEntry(TIME, 7, new WorldEvent.Stopped(new WorldId("train")));
    String line =
        "{\"time\":\"2026-12-24T03:04:05.678901Z\",\"sequence\":7,"
            + "\"event\":{\"type\":\"Stopped\",\"world\":\"train\"}}";

    assertThat(stopped.toJson()).isEqualTo(line);
    assertThat(JournalEntry.parse(line.replace("7,", "7,\"later\":{},"))).contains(stopped);
  }

  @Test
  @DisplayName("SY-5: a torn line and an unknown event are not entries")
  void skipsWhatItCantRead() {
    String line = new JournalEntry(TIME, 7, new WorldEvent.Live(new WorldId("train"))).toJson();

    assertThat(JournalEntry.parse(line.substring(0, line.length() - 1))).isEmpty();
    assertThat(JournalEntry.parse("")).isEmpty();
    assertThat(JournalEntry.parse(line.replace("Live", "Renamed"))).isEmpty();
  }
}
