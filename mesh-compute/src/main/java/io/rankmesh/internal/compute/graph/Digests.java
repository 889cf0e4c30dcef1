package io.rankmesh.internal.compute.graph;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.ObjectStreamClass;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** Identifies content by the first 64 bits of its SHA-256 digest. */
public final class Digests {
  /** The collections whose iteration order may differ between two runs of a program. */
  private static final Set<Class<?>> HASHED =
      Set.of(HashMap.class, HashSet.class, ConcurrentHashMap.class);

  private Digests() {}

  public static long of(byte[] bytes) {
    return ByteBuffer.wrap(sha256().digest(bytes)).getLong();
  }

  /** Returns the digest of the content of a file. */
  public static long of(Path file) throws IOException {
    MessageDigest digest = sha256();
    Files.copy(file, new DigestOutputStream(OutputStream.nullOutputStream(), digest));
    return ByteBuffer.wrap(digest.digest()).getLong();
  }

  private static MessageDigest sha256() {
    try {
      return MessageDigest.getInstance("SHA-256");
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("each JDK has SHA-256", e);
    }
  }

  /**
   * Returns a digest of a value that depends neither on the methods of its classes nor on the order
   * of hashed collections.
   *
   * @param bytes the value, serialized by {@code codec}
   */
  public static long ofValue(Object value, byte[] bytes, GraphCodec codec) {
    return ofValue(value, bytes, codec, part -> {});
  }

  /** Digests a value likewise, and shows each object of a graph to an observer. */
  public static long ofValue(
      Object value, byte[] bytes, GraphCodec codec, Consumer<Object> observer) {
    UnaryOperator<Object> observed =
        part -> {
          observer.accept(part);
          return part;
        };
    return GraphCodec.isGraph(bytes) ? ofGraph(value, codec, Class::getName, observed) : of(bytes);
  }

  /**
   * Returns a digest of an object graph that does not depend on the order of hashed collections.
   * Throws like {@link GraphCodec#serialize}.
   *
   * @param names returns the name to digest for a class
   * @param substitutes returns what to digest in place of an object
   */
  public static long ofGraph(
      Object root,
      GraphCodec codec,
      Function<Class<?>, String> names,
      UnaryOperator<Object> substitutes) {
    return ofGraph(root, codec, names, substitutes, true);
  }

  private static long ofGraph(
      Object root,
      GraphCodec codec,
      Function<Class<?>, String> names,
      UnaryOperator<Object> substitutes,
      boolean sorts) {
    return codec.withActorRefs(
        "cannot serialize",
        () -> {
          ByteArrayOutputStream bytes = new ByteArrayOutputStream();
          try (Canonical out = new Canonical(bytes, codec, names, substitutes, sorts)) {
            out.writeObject(root);
          }
          return of(bytes.toByteArray());
        });
  }

  /** Serializes a graph to a canonical form for digests, which can't be deserialized. */
  static final class Canonical extends GraphOutput {
    private final GraphCodec codec;
    private final Function<Class<?>, String> names;
    private final UnaryOperator<Object> substitutes;

    /**
     * Whether to write the entries of hash maps and sets in the order of their keys' digests. False
     * while digesting a key, because a key that refers to its own map would recurse for ever.
     */
    private final boolean sorts;

    private Canonical(
        OutputStream out,
        GraphCodec codec,
        Function<Class<?>, String> names,
        UnaryOperator<Object> substitutes,
        boolean sorts)
        throws IOException {
      super(out, object -> {});
      this.sorts = sorts;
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
      // Map.of and Set.of arrive as their serialization proxy; only deserializing it reveals the
      // elements.
      boolean isProxy = value.getClass().getName().equals("java.util.CollSer");
      if (sorts && (isProxy || HASHED.contains(value.getClass()))) {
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
      keys.forEach(key -> digests.put(key, ofGraph(key, codec, names, same -> same, false)));
      return digests.entrySet().stream()
          .sorted(Map.Entry.comparingByValue())
          .map(Map.Entry::getKey)
          .toArray();
    }
  }
}
