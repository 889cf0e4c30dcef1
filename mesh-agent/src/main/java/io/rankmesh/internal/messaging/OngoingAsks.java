package io.rankmesh.internal.messaging;

import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** Limits the asks that an actor has begun and not answered. Thread-safe. */
final class OngoingAsks {
  private final OptionalInt limit;
  private final Set<Request> ongoing = ConcurrentHashMap.newKeySet(); // empty without a limit
  private final AtomicReference<@Nullable Runnable> onRoom = new AtomicReference<>();

  OngoingAsks(OptionalInt limit) {
    this.limit = limit;
  }

  boolean isFull() {
    return limit.isPresent() && ongoing.size() >= limit.getAsInt();
  }

  /** Runs the action when the next ask ends. Returns false if there is room already. */
  boolean awaitRoom(Runnable wake) {
    onRoom.set(wake);
    return isFull();
  }

  void add(Request request) {
    if (limit.isPresent() && ongoing.add(request) && !request.isOpen()) {
      ongoing.remove(request);
    }
  }

  void remove(Request request) {
    if (limit.isPresent() && ongoing.remove(request)) {
      Optional.ofNullable(onRoom.getAndSet(null)).ifPresent(Runnable::run);
    }
  }
}
