package io.rankmesh.internal.compute.graph;

import java.io.IOException;
import java.io.InputStream;
import java.io.InvalidClassException;
import java.io.ObjectInputStream;
import java.io.ObjectStreamClass;
import java.util.ArrayList;
import java.util.List;

/**
 * An ObjectInputStream that refuses a class whose fields have changed since it was written, and
 * accepts one whose methods have. The JDK's rules would silently zero new fields, or refuse new
 * methods.
 */
final class GraphInput extends ObjectInputStream {
  private final List<ClassLoader> loaders;

  GraphInput(InputStream in, List<ClassLoader> loaders) throws IOException {
    super(in);
    this.loaders = loaders;
  }

  /**
   * Ignores the default {@code serialVersionUID}, which changes with each new method. {@link
   * #resolveClass} compares the fields, and the versions that a class has declared.
   */
  @Override
  protected ObjectStreamClass readClassDescriptor() throws IOException, ClassNotFoundException {
    ObjectStreamClass written = super.readClassDescriptor();
    Class<?> type;
    try {
      type = load(written);
    } catch (ClassNotFoundException e) {
      return written; // resolveClass reports the missing class, with the cause
    }
    ObjectStreamClass own = ObjectStreamClass.lookupAny(type);
    boolean hasChanged = own.getSerialVersionUID() != written.getSerialVersionUID();
    return hasChanged && !GraphOutput.isOfJdk(type) ? own : written;
  }

  @Override
  protected Class<?> resolveClass(ObjectStreamClass written)
      throws IOException, ClassNotFoundException {
    Class<?> type = load(written);
    List<String> fields = new ArrayList<>();
    for (int count = readInt(); count > 0; count--) {
      fields.add(readUTF());
    }
    long version = readLong();
    requireSameFields(type, fields, GraphOutput.FIELDS.get(type));
    long own = GraphOutput.DECLARED_VERSION.get(type);
    if (version != own && version != 0 && own != 0) {
      throw new InvalidClassException(
          type.getName(), "its serialVersionUID has changed from %s to %s".formatted(version, own));
    }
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
      throw failures.get(0); // the first loader may be the driver's, whose error has the cause
    }
  }

  /**
   * Throws if a class has lost or gained fields since it was written. Each field is given as its
   * type and name.
   */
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
