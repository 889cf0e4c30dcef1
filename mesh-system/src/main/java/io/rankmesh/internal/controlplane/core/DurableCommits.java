package io.rankmesh.internal.controlplane.core;

import io.rankmesh.admin.SnapshotFilter;
import io.rankmesh.admin.WorldEvent;
import io.rankmesh.internal.controlplane.core.state.Effect;
import io.rankmesh.internal.protocol.WorldRecord;
import io.rankmesh.internal.protocol.WorldUpdate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Delays effects and replies until the changes they depend on are stored, so that the next control
 * plane knows everything that others have seen.
 *
 * <p>Effects and replies stay in order. Changes that arrive during a write are stored together in
 * the next write, so a record is built once per write, not once per input.
 *
 * <p>Two effects are {@linkplain Effect#isImmediate immediate}:
 *
 * <ul>
 *   <li>The stop of a service's member for a planned move or restart is right only while the
 *       member's successor can start. Its goal has been stored before.
 *   <li>The start of a return timeout. That timeout limits how long a shard lacks a replica, so
 *       once an absence has begun, no write may prolong it.
 * </ul>
 *
 * <p>A write that waits, as on a full disk, becomes {@linkplain #overdue overdue}. Replies that
 * show only {@link StoredWorlds} may then {@link #bypass} it.
 */
public final class DurableCommits {
  /**
   * The maximum number of replies that queue behind an overdue write. Further replies to reports
   * may be dropped, because their senders retry.
   */
  private static final int MAX_WAITING = 100_000;

  private final Worlds worlds;
  private final StoredWorlds stored;
  private final Consumer<List<WorldRecord>> store;
  private final Consumer<List<Effect>> run;
  private final Consumer<WorldEvent.Change> log;

  private final List<Batch> waiting = new ArrayList<>();
  private final List<Batch> saving = new ArrayList<>();

  private Instant latestInput = Instant.EPOCH;
  private boolean isOverdue;

  private record Batch(List<Effect> effects, Runnable reply) {}

  /**
   * @param store starts storing the records; {@link #saved} must be called when they are stored
   * @param run runs effects, in order
   * @param log receives the events of each published change
   */
  public DurableCommits(
      Worlds worlds,
      Consumer<List<WorldRecord>> store,
      Consumer<List<Effect>> run,
      Consumer<WorldEvent.Change> log) {
    this.worlds = worlds;
    this.stored = new StoredWorlds(worlds);
    this.store = store;
    this.run = run;
    this.log = log;
  }

  /**
   * Runs the effects of the last input, then sends the reply, as soon as all changes so far are
   * stored. A reply to a stop request therefore means that everyone was notified.
   */
  public void submitRequest(Runnable reply, Instant now) {
    waiting.add(new Batch(takeWaitingEffects(now), reply));
    advance(now);
  }

  /**
   * Like {@link #submitRequest}, for an input that has no reply, or that its sender repeats until
   * it gets one. Behind an overdue write, that reply may be dropped.
   */
  public void submit(Runnable reply, Instant now) {
    List<Effect> effects = takeWaitingEffects(now);
    if (!isOverdue || !effects.isEmpty() || waiting.size() < MAX_WAITING) {
      waiting.add(new Batch(effects, reply));
    }
    advance(now);
  }

  /**
   * Runs the effects of the last input that must not wait for the store, and returns the others.
   */
  private List<Effect> takeWaitingEffects(Instant now) {
    List<Effect> later = new ArrayList<>();
    for (Effect effect : worlds.takeEffects(now)) {
      if (effect.isImmediate()) {
        run.accept(List.of(effect));
      } else {
        later.add(effect);
      }
    }
    return later;
  }

  private void advance(Instant now) {
    latestInput = now;
    if (saving.isEmpty()) {
      next();
    }
  }

  /** Marks the write in progress as overdue, until it is {@link #saved}. */
  public void overdue() {
    isOverdue = !saving.isEmpty();
  }

  public boolean isOverdue() {
    return isOverdue;
  }

  /**
   * Passes an expired deadline to {@link Worlds}. If a write is overdue, restarts the deadline
   * after that write instead, because the write may have delayed the awaited action. A queued
   * effect can still cancel or replace the deadline. An immediate deadline is never restarted.
   */
  public void expired(Effect.StartDeadline start, Instant now) {
    if (isOverdue && !start.isImmediate()) {
      saving.add(0, new Batch(List.of(start), () -> {}));
    } else {
      worlds.deadlineExpired(start.deadline(), now);
    }
  }

  /**
   * Returns whether a change of the matching worlds is still waiting to be stored, so that
   * subscribers have not seen it.
   */
  public boolean holdsBack(SnapshotFilter filter) {
    return Stream.concat(saving.stream(), waiting.stream())
        .flatMap(batch -> batch.effects().stream())
        .anyMatch(effect ->
            effect instanceof Effect.Publish change
                && !(change.delta() instanceof WorldUpdate.Notice)
                && change.matches(filter));
  }

  public StoredWorlds stored() {
    return stored;
  }

  /**
   * Returns the state for a reply: the stored one while a write is overdue, else the current one.
   */
  public StoredWorlds.View view(SnapshotFilter filter) {
    return isOverdue
        ? stored.view(filter)
        : new StoredWorlds.View(
            worlds.snapshot(filter), worlds.idleHosts(filter), worlds.drainingHosts());
  }

  /** Runs the effects of a query and sends its reply at once. They must show only stored state. */
  public void bypass(Runnable reply, Instant now) {
    run(new Batch(worlds.takeEffects(now), reply));
  }

  /** Runs everything that waited for the last write, and begins the next one. */
  public void saved() {
    List<Batch> saved = List.copyOf(saving);
    saving.clear();
    isOverdue = false;
    stored.saved();
    saved.forEach(this::run);
    next();
  }

  private void next() {
    List<Batch> batches = List.copyOf(waiting);
    waiting.clear();
    List<WorldRecord> records = worlds.takeRecords(latestInput);
    stored.saving(records);
    if (records.isEmpty()) {
      stored.saved();
      batches.forEach(this::run);
    } else {
      saving.addAll(batches);
      store.accept(records);
    }
  }

  private void run(Batch batch) {
    for (Effect effect : batch.effects()) {
      if (effect instanceof Effect.Publish change) {
        stored.published(change).forEach(log);
      }
    }
    run.accept(batch.effects());
    batch.reply().run();
  }
}
