package io.rankmesh.internal.host.service;

import io.rankmesh.internal.host.service.Preparations.Task;
import io.rankmesh.topology.WorldId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Decides when the {@link Preparations} of a node begin. Not thread-safe. A load needs three
 * things:
 *
 * <ul>
 *   <li>Its shard. That has at most one load, value or deletion on the node, so that it can use a
 *       directory of its own. Calls that hang therefore take at most one thread for each shard.
 *   <li>Memory. The control plane assigns no more than the node's capacity, but it can't know when
 *       a cancelled load has returned or a value has been closed.
 *   <li>A place. Even if all are taken, each service can run one load that is not overdue, because
 *       the other loads may hang, or be waiting for that very service. An overdue load does not
 *       simply free its place, because loads that are only slow would then multiply.
 * </ul>
 */
final class LoadQueue {
  private final int places;
  private final long capacityBytes;

  /** The waiting tasks of planned moves. */
  private final Set<Task> planned = new LinkedHashSet<>();

  /** The waiting tasks whose ranks are down. */
  private final Set<Task> urgent = new LinkedHashSet<>();

  /** The waiting tasks that load nothing, and so need no place. */
  private final Set<Task> reservations = new LinkedHashSet<>();

  /** The task of each shard that is loading, or whose value has not been closed. */
  private final Map<ShardId, Task> holders = new HashMap<>();

  private final Set<ShardId> locked = new HashSet<>();
  private final Set<Task> loading = new HashSet<>();
  private long usedBytes;

  record ShardId(WorldId service, int shard) {}

  LoadQueue(int places, long capacityBytes) {
    this.places = places;
    this.capacityBytes = capacityBytes;
  }

  void add(Task task) {
    (task.request().load().isEmpty() ? reservations : task.isUrgent() ? urgent : planned).add(task);
  }

  /** Removes a task that has not begun. Returns false if it was not waiting. */
  boolean remove(Task task) {
    return planned.remove(task) || urgent.remove(task) || reservations.remove(task);
  }

  /** Returns the tasks that may begin now, and gives them what they need. */
  List<Task> admit() {
    List<Task> admitted = new ArrayList<>();
    admit(reservations, _ -> true, admitted);
    admit(urgent, task -> hasTurn(task, Task::isUrgent), admitted);
    admit(planned, task -> hasTurn(task, _ -> true), admitted);
    return admitted;
  }

  private void admit(Set<Task> queue, Predicate<Task> hasTurn, List<Task> admitted) {
    Iterator<Task> tasks = queue.iterator();
    while (tasks.hasNext()) {
      Task task = tasks.next();
      if (hasTurn.test(task)
          && usedBytes + task.request().bytes() <= capacityBytes
          && !locked.contains(task.shard())
          && holders.putIfAbsent(task.shard(), task) == null) {
        tasks.remove();
        usedBytes += task.request().bytes();
        if (task.request().load().isPresent()) {
          loading.add(task);
        }
        admitted.add(task);
      }
    }
  }

  /** Returns whether a place is free, or the task's service runs no load that takes precedence. */
  private boolean hasTurn(Task task, Predicate<Task> takesPrecedence) {
    for (Task other : loading.size() < places ? Set.<Task>of() : loading) {
      if (other.service().equals(task.service())
          && takesPrecedence.test(other)
          && !other.isOverdue()) {
        return false;
      }
    }
    return true;
  }

  void freePlace(Task task) {
    loading.remove(task);
  }

  void freeShardAndMemory(Task task) {
    holders.remove(task.shard());
    usedBytes -= task.request().bytes();
  }

  /** Keeps a shard from loading. Returns false if it is loading already, or has an open value. */
  boolean tryLock(ShardId shard) {
    return !holders.containsKey(shard) && locked.add(shard);
  }

  void unlock(ShardId shard) {
    locked.remove(shard);
  }

  Stream<Task> waiting() {
    return Stream.of(urgent, planned, reservations).flatMap(Set::stream);
  }

  Stream<Task> loading() {
    return loading.stream();
  }

  /** Returns the tasks that are loading, or whose values have not been closed. */
  Stream<Task> holders() {
    return holders.values().stream();
  }
}
