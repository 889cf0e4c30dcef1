package io.rankmesh.internal.compute.graph;

import java.io.IOException;
import java.io.InputStream;
import java.io.InvalidClassException;
import java.io.ObjectInputStream;
import java.io.ObjectStreamClass;
import java.util.ArrayList;
import java.util.List;

/**
 * Refuses a class whose fields differ from those of the writer. The JDK would drop the old fields,
 * and leave the new ones zero.
 */
final class GraphInput extends ObjectInputStream {
  private final List<ClassLoader> loaders;

  GraphInput(InputStream in, List<ClassLoader> loaders) throws IOException {
    super(in);
    this.loaders = loaders;
  }

  /**
   * A rank has rewritten the classes of JShell, which changes their default {@code
   * serialVersionUID}. Their fields are still compared.
   */
  @Override
  protected ObjectStreamClass readClassDescriptor() throws IOException, ClassNotFoundException {
    ObjectStreamClass written = super.readClassDescriptor();
    return written.getName().startsWith(GraphCodec.SHELL_PACKAGE + ".")
        ? ObjectStreamClass.lookupAny(load(written))
        : written;
  }

  @Override
  protected Class<?> resolveClass(ObjectStreamClass written)
      throws IOException, ClassNotFoundException {
    Class<?> type = load(written);
    List<String> fields = new ArrayList<>();
    for (int count = readInt(); count > 0; count--) {
      fields.add(readUTF());
    }
    requireSameFields(type, fields, GraphOutput.FIELDS.get(type));
    return type;
  }

  private Class<?> load(ObjectStreamClass written) throws IOException, ClassNotFoundException {
    List<ClassNotFoundException> failures = new ArrayList<>();
    for (ClassLoader loader : loaders) {
      try {
        return Class.forName(written.getName(), false, loader);
      } catch (ClassNotFoundException e) {
        failures.add(e);
      }
    }
    try {
      return super.resolveClass(written); // such as int.class
    } catch (ClassNotFoundException e) {
      throw failures.get(0); // only the loader of a driver explains why
    }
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
}
