package io.rankmesh.it.comparison;

import static io.rankmesh.it.comparison.Application.WRITERS;

import akka.Done;
import io.rankmesh.it.comparison.Application.Writer;
import io.rankmesh.it.comparison.Writers.Kind;
import io.rankmesh.testing.Waiting;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** The writes that one test sends to one application, and their outcomes. */
final class Load {
  static final int BATCH = 25;
  private static final int ASKS_PER_BATCH = 5;

  private final Application application;
  private final Map<Writer, List<String>> sent = new HashMap<>();
  private final Map<String, CompletableFuture<Done>> asks = new HashMap<>();

  Load(Application application) {
    this.application = application;
  }

  /** Sends to each writer. Casts come last, or the wait for open asks would protect them too. */
  void sendBatch() {
    for (Writer writer : WRITERS) {
      for (int i = 0; i < BATCH; i++) {
        String value = Application.uniqueValue();
        sent.computeIfAbsent(writer, first -> new ArrayList<>()).add(value);
        if (i < ASKS_PER_BATCH) {
          asks.put(value, application.ask(writer, value));
        } else {
          application.cast(writer, value);
        }
      }
    }
  }

  void sendBadMessage() {
    WRITERS.forEach(writer -> application.cast(writer, Writers.BAD));
  }

  /** Waits until each writer has buffered all of its writes, or is blocked in the first. */
  void awaitBacklog() {
    sent.forEach((writer, values) -> {
      List<String> expected = application.buffers(writer.kind()) ? values : values.subList(0, 1);
      Waiting.until(
          "the backlog of " + writer,
          () -> application.observer(writer).taken.containsAll(expected));
    });
  }

  /** Returns the asks by their values. */
  Map<String, CompletableFuture<Done>> asks() {
    return asks;
  }

  /** Counts the writes that are not in the database. */
  Map<Kind, Long> losses() {
    Set<String> stored = Set.copyOf(Database.values());
    Map<Kind, Long> losses = new EnumMap<>(Kind.class);
    sent.forEach((writer, values) -> {
      long lost = values.stream().filter(value -> !stored.contains(value)).count();
      losses.merge(writer.kind(), lost, Long::sum);
    });
    return losses;
  }
}
