package io.rankmesh.internal.compute.graph;

import java.io.IOException;
import java.io.InputStream;
import java.io.InvalidClassException;
import java.io.ObjectInputStream;
import java.io.ObjectStreamClass;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.objectweb.asm.Type;

/**
 * Refuses a class whose fields differ from those of the writer. The JDK would drop the old fields,
 * and leave the new ones zero.
 */
final class GraphInput extends ObjectInputStream {
  private final List<ClassLoader> loaders;
  private final Set<Class<?>> described = new HashSet<>();

  GraphInput(InputStream in, List<ClassLoader> loaders) throws IOException {
    super(in);
    this.loaders = loaders;
  }

  @Override
  protected Class<?> resolveClass(ObjectStreamClass written)
      throws IOException, ClassNotFoundException {
    Class<?> type = load(written);
    ClassLoader loader = type.getClassLoader();
    if (loader != null && loader != ClassLoader.getPlatformClassLoader()) { // the JDK's may evolve
      requireSameFields(type, fields(written), fields(ObjectStreamClass.lookupAny(type)));
      described.add(type);
    }
    return type;
  }

  private Class<?> load(ObjectStreamClass written) throws IOException, ClassNotFoundException {
    for (ClassLoader loader : loaders) {
      try {
        return Class.forName(written.getName(), false, loader);
      } catch (ClassNotFoundException e) {
        continue; // another loader may have it
      }
    }
    return super.resolveClass(written); // such as int.class
  }

  private static List<String> fields(ObjectStreamClass type) {
    return Stream.of(type.getFields())
        .map(
            field -> {
              String descriptor =
                  field.isPrimitive() ? String.valueOf(field.getTypeCode()) : field.getTypeString();
              return Type.getType(descriptor).getClassName() + " " + field.getName();
            })
        .toList();
  }

  /** Compares fields, each of which is a type and a name. */
  static void requireSameFields(Class<?> type, List<String> written, List<String> present)
      throws InvalidClassException {
    List<String> removed = written.stream().filter(field -> !present.contains(field)).toList();
    List<String> added = present.stream().filter(field -> !written.contains(field)).toList();
    if (!removed.isEmpty() || !added.isEmpty()) {
      throw new InvalidClassException(
          type.getName(),
          "its fields have changed since it was written: it has lost %s, and gained %s"
              .formatted(removed, added));
    }
  }

  /** Refuses a class that has gained a superclass with fields. Call it after the last object. */
  void checkSuperclasses() throws InvalidClassException {
    for (Class<?> type : described) {
      for (Class<?> parent = type.getSuperclass();
          parent != null;
          parent = parent.getSuperclass()) {
        if (parent.getClassLoader() == type.getClassLoader() && !described.contains(parent)) {
          requireSameFields(type, List.of(), fields(ObjectStreamClass.lookupAny(parent)));
        }
      }
    }
  }
}
