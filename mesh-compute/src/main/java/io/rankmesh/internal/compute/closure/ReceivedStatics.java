package io.rankmesh.internal.compute.closure;

import io.rankmesh.internal.compute.closure.StaticValues.Entry;
import io.rankmesh.internal.compute.graph.GraphCodec;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Makes sure that one call on a rank sees the {@link StaticValues} of its driver. It assigns them
 * where it may, and otherwise refuses the call if they differ.
 */
final class ReceivedStatics {
  /** How long a call waits for one with another value to end, which may have been cancelled. */
  static final Duration PATIENCE = Duration.ofSeconds(5);

  private static final String REMEDY =
      "copy it to a local variable of the driver, and let the function use that";

  private static final ClassValue<Map<String, Slot>> SLOTS =
      new ClassValue<>() {
        @Override
        protected Map<String, Slot> computeValue(Class<?> type) {
          return new ConcurrentHashMap<>();
        }
      };

  private final StaticValues sent;
  private final Jvm jvm;
  private final Values values;
  private final GraphCodec codec;
  private final List<Slot> held = new ArrayList<>();
  private final List<Bound> watched = new ArrayList<>();

  /** Whose JVM runs the rank. */
  enum Jvm {
    DRIVER,
    /** A node, whose own classes may belong to a running application. */
    HOST,
    WORLD
  }

  /** Fetches the value of an {@link Entry#key} from the driver; no bytes if that has none. */
  interface Values {
    byte[] fetch(String key) throws InterruptedException;
  }

  private record Bound(Entry entry, Field field) {
    boolean isFinal() {
      return Modifier.isFinal(field.getModifiers());
    }
  }

  /** What this JVM knows of one field. Guarded by its lock. */
  private static final class Slot {
    final ReentrantLock lock = new ReentrantLock();
    final Condition unused = lock.newCondition();
    @Nullable Long digest; // of the last value from a driver
    int calls;
  }

  ReceivedStatics(StaticValues sent, Jvm jvm, Values values, GraphCodec codec) {
    this.sent = sent;
    this.jvm = jvm;
    this.values = values;
    this.codec = codec;
  }

  /**
   * Gives the fields their values until {@link #release}. May block.
   *
   * @throws IllegalStateException if a field has another value, and can't be assigned
   */
  void acquire(ClassLoader loader, Duration patience) throws InterruptedException {
    try {
      acquireAll(loader, patience);
    } catch (InterruptedException | RuntimeException | Error e) {
      release();
      throw e;
    }
  }

  private void acquireAll(ClassLoader loader, Duration patience) throws InterruptedException {
    List<Bound> fields = new ArrayList<>();
    sent.fields().forEach(entry -> fields.add(bind(entry, loader)));
    // The final ones come last, because their classes may compute them from the others.
    fields.sort(Comparator.comparing(Bound::isFinal));
    for (Bound bound : fields) {
      Field field = bound.field();
      boolean isFetched = field.getDeclaringClass().getClassLoader() instanceof DriverClassLoader;
      try {
        if (isFetched || jvm == Jvm.WORLD) {
          hold(bound, patience);
        } else if (!bound.entry().isShared()) {
          compare(bound);
        }
      } catch (ExceptionInInitializerError e) {
        throw new IllegalStateException(
            "the class of the static field %s can't be initialized on this rank: %s; %s"
                .formatted(bound.entry(), e.getCause(), REMEDY),
            e.getCause());
      }
    }
    requireUnchanged();
  }

  private static Bound bind(Entry entry, ClassLoader loader) {
    try {
      Field field = Class.forName(entry.owner(), false, loader).getDeclaredField(entry.name());
      field.setAccessible(true);
      return new Bound(entry, field);
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("cannot find the static field " + entry + ": " + e, e);
    }
  }

  /** Checks a field that the application in this JVM uses too, and that must not be assigned. */
  private void compare(Bound bound) {
    int modifiers = bound.field().getModifiers();
    if (jvm == Jvm.DRIVER) {
      if (!Modifier.isVolatile(modifiers) && !bound.isFinal()) {
        watched.add(bound);
      }
    } else if (!bound.entry().isUnset() && !isSame(bound)) {
      throw new IllegalStateException(
          "the static field %s has another value on this rank than in the driver, and the rank's host has that class itself; %s"
              .formatted(bound.entry(), REMEDY));
    }
  }

  private void hold(Bound bound, Duration patience) throws InterruptedException {
    Entry entry = bound.entry();
    Slot slot =
        SLOTS.get(bound.field().getDeclaringClass()).computeIfAbsent(entry.name(), _ -> new Slot());
    slot.lock.lockInterruptibly();
    try {
      long nanos = patience.toNanos();
      while (slot.calls > 0 && !hasDigest(slot, entry)) {
        if (nanos <= 0) {
          throw new IllegalStateException(
              "a call that uses another value of the static field %s is still running in this rank's JVM; wait for it, or %s"
                  .formatted(entry, REMEDY));
        }
        nanos = slot.unused.awaitNanos(nanos);
      }
      if (mayBeOutdated(bound, slot) && !isSame(bound)) {
        assign(bound);
      }
      slot.digest = entry.digest();
      slot.calls++;
      held.add(slot);
    } finally {
      slot.lock.unlock();
    }
  }

  /** Returns false if the field keeps what the ranks have made of the driver's last value. */
  private static boolean mayBeOutdated(Bound bound, Slot slot) {
    Entry entry = bound.entry();
    if (slot.digest == null) {
      return !entry.isUnset();
    }
    // The function of another driver may have assigned it. Only a plain value is quick to compare.
    return !hasDigest(slot, entry)
        || (!entry.isShared() && !entry.isUnset() && DataDigest.isPlain(bound.field().getType()));
  }

  private static boolean hasDigest(Slot slot, Entry entry) {
    return slot.digest != null && slot.digest == entry.digest();
  }

  private void assign(Bound bound) throws InterruptedException {
    Field field = bound.field();
    if (field.isEnumConstant()) {
      throw refusal(
          bound,
          "is a constant of an enum; copy the parts that the function needs to local variables");
    }
    if (bound.isFinal()) {
      if (!fill(bound)) {
        throw refusal(
            bound,
            "is final; remove `final`, so that the ranks get the driver's value, or " + REMEDY);
      }
      return;
    }
    try {
      field.set(null, fetch(bound));
    } catch (IllegalAccessException e) {
      throw new IllegalStateException(field + " has been made accessible", e);
    }
  }

  private @Nullable Object fetch(Bound bound) throws InterruptedException {
    Entry entry = bound.entry();
    byte[] bytes = entry.value().length > 0 ? entry.value() : values.fetch(entry.key());
    if (bytes.length == 0) {
      throw refusal(
          bound,
          "can't be serialized, or the driver has modified it during the call; let its type implement java.io.Serializable, or copy the parts that the function needs to local variables");
    }
    Optional<?> value = codec.deserialize(bytes, Optional.class);
    return value.orElse(null);
  }

  /** Gives the object of a final field the driver's contents, and returns whether it takes them. */
  private boolean fill(Bound bound) throws InterruptedException {
    Optional<Consumer<Object>> copier = Holders.copierInto(DataDigest.read(bound.field(), null));
    Object contents = copier.isPresent() ? fetch(bound) : null;
    if (contents == null) {
      return false;
    }
    try {
      copier.orElseThrow().accept(contents);
    } catch (UnsupportedOperationException | ClassCastException unfit) {
      return false;
    }
    // A field that functions modify need not match the digest of the call any more.
    return bound.entry().isShared() || isSame(bound);
  }

  private static IllegalStateException refusal(Bound bound, String reason) {
    return new IllegalStateException(
        "the static field %s has another value on this rank than in the driver, and %s"
            .formatted(bound.entry(), reason));
  }

  private boolean isSame(Bound bound) {
    return new DataDigest(type -> sent.classes().contains(type.getName()), true)
        .of(bound.field(), DataDigest.read(bound.field(), null))
        .equals(Optional.of(bound.entry().digest()));
  }

  /** Throws if this is the driver's JVM, and the driver has assigned a field since the call. */
  void requireUnchanged() {
    for (Bound bound : watched) {
      boolean isSame =
          DataDigest.isPlain(bound.field().getType())
              ? isSame(bound)
              : System.identityHashCode(DataDigest.read(bound.field(), null))
                  == bound.entry().identity();
      if (!isSame) {
        throw new IllegalStateException(
            "the driver has changed the static field %s before a call that reads it had ended; wait for the call, or %s"
                .formatted(bound.entry(), REMEDY));
      }
    }
  }

  void release() {
    for (Slot slot : held) {
      slot.lock.lock();
      try {
        slot.calls--;
        slot.unused.signalAll();
      } finally {
        slot.lock.unlock();
      }
    }
    held.clear();
  }
}
