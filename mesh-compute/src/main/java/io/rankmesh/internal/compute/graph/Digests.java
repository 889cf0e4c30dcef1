package io.rankmesh.internal.compute.graph;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.ObjectStreamClass;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** Identifies content by the first 64 bits of its SHA-256 digest. */
public final class Digests {
  /** The order of their elements may differ between two runs of a program. */
  private static final Set<Class<?>> HASHED =
      Set.of(HashMap.class, HashSet.class, ConcurrentHashMap.class);

  private Digests() {}

  public static long of(byte[] bytes) {
    try {
      return ByteBuffer.wrap(MessageDigest.getInstance("SHA-256").digest(bytes)).getLong();
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("each JDK has SHA-256", e);
    }
  }

  /**
   * Returns a digest of an object graph that does not depend on the order of hashed collections.
   * Throws like {@link GraphCodec#serialize}.
   *
   * @param names gives what stands for a class
   * @param substitutes gives what stands for an object
   */
  public static long ofGraph(
      Object root,
      GraphCodec codec,
      Function<Class<?>, String> names,
      UnaryOperator<Object> substitutes) {
    return codec.withActorRefs(
        "cannot serialize",
        () -> {
          ByteArrayOutputStream bytes = new ByteArrayOutputStream();
          try (Canonical out = new Canonical(bytes, codec, names, substitutes)) {
            out.writeObject(root);
          }
          return of(bytes.toByteArray());
        });
  }

  /** Writes bytes that can only be compared, not read. */
  static final class Canonical extends GraphOutput {
    private final GraphCodec codec;
    private final Function<Class<?>, String> names;
    private final UnaryOperator<Object> substitutes;

    private Canonical(
        OutputStream out,
        GraphCodec codec,
        Function<Class<?>, String> names,
        UnaryOperator<Object> substitutes)
        throws IOException {
      super(out, object -> {});
      this.codec = codec;
      this.names = names;
      this.substitutes = substitutes;
    }

    @Override
    protected void writeClassDescriptor(ObjectStreamClass type) throws IOException {
      writeUTF(names.apply(type.forClass()));
    }

    @Override
    protected void annotateClass(Class<?> type) {}

    @Override
    protected Object replaceObject(Object value) throws IOException {
      // Map.of and its kin arrive as their serial proxy, which only a reader can open.
      boolean isProxy = value.getClass().getName().equals("java.util.CollSer");
      if (isProxy || HASHED.contains(value.getClass())) {
        Object collection =
            isProxy ? codec.deserialize(codec.serialize(value), Object.class) : value;
        if (collection instanceof Map<?, ?> map) {
          Object[] keys = sorted(map.keySet());
          return new Object[] {Map.class, keys, Stream.of(keys).map(map::get).toArray()};
        } else if (collection instanceof Set<?> set) {
          return new Object[] {Set.class, sorted(set)};
        }
      }
      return super.replaceObject(substitutes.apply(value));
    }

    private Object[] sorted(Set<?> keys) {
      var digests = new IdentityHashMap<Object, Long>();
      keys.forEach(key -> digests.put(key, key == null ? 0 : of(codec.serialize(key))));
      return digests.entrySet().stream()
          .sorted(Map.Entry.comparingByValue())
          .map(Map.Entry::getKey)
          .toArray();
    }
  }
}
