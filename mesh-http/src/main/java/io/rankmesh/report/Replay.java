package io.rankmesh.report;

import io.rankmesh.admin.JournalEntry;
import io.rankmesh.admin.WorldEvent;
import java.io.IOException;
import java.nio.file.Path;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The state of a mesh after any event of a journal. Not thread-safe. */
public final class Replay {
  private static final DateTimeFormatter DATE = DateTimeFormatter.ofPattern("yyyy-MM-dd");
  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm:ss.SSS", Locale.ROOT);
  private static final int EVENTS_AROUND = 5;

  private final List<JournalEntry> entries;
  private final ZoneId zone;
  private SystemProjection state = new SystemProjection();
  private int position = -1; // of the last applied event

  /**
   * Creates a replay that is at the last event.
   *
   * @param entries the journal, at least one entry
   * @param zone time zone of the user
   */
  public Replay(List<JournalEntry> entries, ZoneId zone) {
    this.entries = List.copyOf(entries);
    this.zone = zone;
    moveTo(entries.size() - 1);
  }

  /**
   * Reads a journal with its older files.
   *
   * @throws IOException if the file does not exist, can't be read, or contains no events
   */
  public static Replay read(Path file, ZoneId zone) throws IOException {
    try (Stream<JournalEntry> entries = Journal.read(file)) {
      List<JournalEntry> all = entries.toList();
      if (all.isEmpty()) {
        throw new IOException(file + ": contains no journal events");
      }
      return new Replay(all, zone);
    }
  }

  /** Moves to an event by number, or to the first or last one if there is no such event. */
  public void moveTo(int event) {
    int next = Math.max(0, Math.min(entries.size() - 1, event));
    int from = position + 1;
    if (next < position) {
      state = new SystemProjection();
      from = next;
      while (from > 0 && !(entries.get(from).event() instanceof WorldEvent.Current)) {
        from--;
      }
    }
    for (int i = from; i <= next; i++) {
      state.apply(entries.get(i).event(), entries.get(i).time());
    }
    position = next;
  }

  /** Moves to the last event that is not after this time, or to the first event. */
  public void moveTo(Instant time) {
    int next = entries.size() - 1;
    while (next > 0 && entries.get(next).time().isAfter(time)) {
      next--;
    }
    moveTo(next);
  }

  /**
   * Moves to the next or previous failure of a rank, an actor or a world. Returns false if there is
   * none.
   */
  public boolean moveToFailure(boolean isForward) {
    int step = isForward ? 1 : -1;
    int next = position + step;
    while (next >= 0 && next < entries.size() && !isFailure(entries.get(next).event())) {
      next += step;
    }
    if (next < 0 || next >= entries.size()) {
      return false;
    }
    moveTo(next);
    return true;
  }

  private static boolean isFailure(WorldEvent event) {
    return event instanceof WorldEvent.ProcLost lost && !lost.health().isStoppedOnRequest()
        || event instanceof WorldEvent.ActorFailed
        || event instanceof WorldEvent.Failed
        || event instanceof WorldEvent.Evicted;
  }

  /** Returns the number of the event, from 0. */
  public int position() {
    return position;
  }

  /**
   * Parses a time that a user has entered.
   *
   * @param text a time of day on the date of the current event, such as {@code 14:03} or {@code
   *     14:03:11.482}; a date and time, {@code 2026-12-24 14:03}; or an instant that ends with
   *     {@code Z}
   * @throws IllegalArgumentException if the text is something else
   */
  public Instant time(String text) {
    String iso = text.strip().replace(' ', 'T');
    try {
      if (iso.endsWith("Z")) {
        return Instant.parse(iso);
      }
      LocalDateTime local =
          iso.contains("T")
              ? LocalDateTime.parse(iso)
              : LocalTime.parse(iso).atDate(at().atZone(zone).toLocalDate());
      return local.atZone(zone).toInstant();
    } catch (DateTimeException e) {
      throw new IllegalArgumentException(
          "a time must look like 14:03:11 or 2026-12-24 14:03:11, was " + text, e);
    }
  }

  private Instant at() {
    return entries.get(position).time();
  }

  /** Returns the state after the event. It has no stacks, because events don't contain them. */
  public OverviewReport overview() {
    return new OverviewReport(state.snapshot(), Map.of(), at());
  }

  /** Returns the position in one line: time, number of the event, and number of events. */
  public String title() {
    return "%s  event %s of %s"
        .formatted(TIME.format(at().atZone(zone)), position + 1, entries.size());
  }

  /**
   * Returns the events around the position in one line each. The current one is marked with {@code
   * >}.
   */
  public List<String> events(int before, int after) {
    return IntStream.rangeClosed(
            Math.max(0, position - before), Math.min(entries.size() - 1, position + after))
        .mapToObj(i -> (i == position ? "> " : "  ") + line(entries.get(i)))
        .toList();
  }

  /** Returns the first line of an event. The overview shows the others. */
  private String line(JournalEntry entry) {
    ZonedDateTime time = entry.time().atZone(zone);
    return DATE.format(time) + " " + Words.firstLine(EventReport.of(entry.event(), time).text());
  }

  /** Returns the state after the event, and the events around it. */
  public Report report() {
    Report overview = overview().report();
    List<String> blocks = new ArrayList<>(List.of(title(), overview.text()));
    blocks.add(String.join("\n", events(EVENTS_AROUND, EVENTS_AROUND)));
    return new Report(Words.blocks(blocks), overview.json());
  }
}
