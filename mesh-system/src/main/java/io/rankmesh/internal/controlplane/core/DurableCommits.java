package io.rankmesh.internal.controlplane.core;

import io.rankmesh.internal.controlplane.core.state.Effect;
import io.rankmesh.protocol.system.WorldRecord;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * Delays effects and replies until the changes they depend on are stored, so that the next control
 * plane knows everything that others have seen.
 *
 * <p>Effects and replies stay in order. Changes that arrive during a write are stored together in
 * the next write, so a record is built once per write, not once per input.
 */
public final class DurableCommits {
  private final Worlds worlds;
  private final Consumer<List<WorldRecord>> store;
  private final Consumer<List<Effect>> run;

  private final List<Batch> waiting = new ArrayList<>();
  private final List<Batch> saving = new ArrayList<>();

  private Instant latestInput = Instant.EPOCH;

  private record Batch(List<Effect> effects, Runnable reply) {}

  /**
   * @param store starts storing the records; {@link #saved} must be called when they are stored
   * @param run runs effects, in order
   */
  public DurableCommits(
      Worlds worlds, Consumer<List<WorldRecord>> store, Consumer<List<Effect>> run) {
    this.worlds = worlds;
    this.store = store;
    this.run = run;
  }

  /**
   * Runs the effects of the last input, then sends the reply, as soon as all changes so far are
   * stored. A reply to a stop request therefore means that everyone was notified.
   */
  public void submit(Runnable reply, Instant now) {
    waiting.add(new Batch(worlds.takeEffects(now), reply));
    latestInput = now;
    if (saving.isEmpty()) {
      next();
    }
  }

  /** Runs everything that waited for the last write, and begins the next one. */
  public void saved() {
    List<Batch> saved = List.copyOf(saving);
    saving.clear();
    saved.forEach(this::run);
    next();
  }

  private void next() {
    List<Batch> batches = List.copyOf(waiting);
    waiting.clear();
    List<WorldRecord> records = worlds.takeRecords(latestInput);
    if (records.isEmpty()) {
      batches.forEach(this::run);
    } else {
      saving.addAll(batches);
      store.accept(records);
    }
  }

  private void run(Batch batch) {
    run.accept(batch.effects());
    batch.reply().run();
  }
}
