package io.rankmesh.internal.compute.graph;

import java.io.Externalizable;
import java.io.IOException;
import java.io.NotSerializableException;
import java.io.ObjectOutputStream;
import java.io.ObjectStreamClass;
import java.io.ObjectStreamField;
import java.io.OutputStream;
import java.io.Serializable;
import java.lang.invoke.SerializedLambda;
import java.nio.file.FileSystems;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * An ObjectOutputStream that also writes records, optionals, paths, {@link Views} and statistics,
 * although they are not {@link Serializable}.
 */
sealed class GraphOutput extends ObjectOutputStream permits Digests.Canonical {
  /**
   * The type and name of each serialized field of a class and its superclasses, to detect that the
   * class has changed. Skips JDK classes, and lists a custom {@code writeObject} or {@code
   * writeExternal} as a field.
   */
  static final ClassValue<List<String>> FIELDS =
      new ClassValue<>() {
        @Override
        protected List<String> computeValue(Class<?> type) {
          List<String> fields = new ArrayList<>();
          for (Class<?> owner = type; owner != null; owner = owner.getSuperclass()) {
            if (!isOfJdk(owner)) {
              String suffix = owner == type ? "" : " of " + owner.getName();
              for (ObjectStreamField field : ObjectStreamClass.lookupAny(owner).getFields()) {
                fields.add(field.getType().getTypeName() + " " + field.getName() + suffix);
              }
            }
          }
          if (!isOfJdk(type) && Serializable.class.isAssignableFrom(type)) {
            if (Externalizable.class.isAssignableFrom(type)) {
              fields.add("writeExternal()");
            } else if (SkippedFields.writesItself(type)) {
              fields.add("writeObject()");
            }
          }
          return List.copyOf(fields);
        }
      };

  /** The {@code serialVersionUID} that a class declares, or 0. */
  static final ClassValue<Long> DECLARED_VERSION =
      new ClassValue<>() {
        @Override
        protected Long computeValue(Class<?> type) {
          boolean isDeclared =
              Serializable.class.isAssignableFrom(type)
                  && Stream.of(type.getDeclaredFields())
                      .anyMatch(field -> field.getName().equals("serialVersionUID"));
          return isDeclared ? ObjectStreamClass.lookupAny(type).getSerialVersionUID() : 0;
        }
      };

  private final Consumer<Object> observer;
  private final Set<String> capturingClasses = new HashSet<>();

  /** An optional of any kind; its value is null if it is empty. */
  private record SerializedOptional(Class<?> type, @Nullable Object value) implements Serializable {
    private Object readResolve() {
      if (type == OptionalInt.class) {
        return value == null ? OptionalInt.empty() : OptionalInt.of((int) value);
      } else if (type == OptionalLong.class) {
        return value == null ? OptionalLong.empty() : OptionalLong.of((long) value);
      } else if (type == OptionalDouble.class) {
        return value == null ? OptionalDouble.empty() : OptionalDouble.of((double) value);
      }
      return Optional.ofNullable(value);
    }
  }

  private record SerializedPath(String path) implements Serializable {
    private Object readResolve() {
      return Path.of(path);
    }
  }

  GraphOutput(OutputStream out, Consumer<Object> observer) throws IOException {
    super(out);
    this.observer = observer;
    enableReplaceObject(true);
  }

  /**
   * Writes the fields and declared version of a class, for {@link GraphInput} to compare. The JDK's
   * descriptor does not expose inherited fields.
   */
  @Override
  protected void annotateClass(Class<?> type) throws IOException {
    List<String> fields = FIELDS.get(type);
    writeInt(fields.size());
    for (String field : fields) {
      writeUTF(field);
    }
    writeLong(DECLARED_VERSION.get(type));
  }

  static boolean isOfJdk(Class<?> type) {
    ClassLoader loader = type.getClassLoader();
    return loader == null || loader.equals(ClassLoader.getPlatformClassLoader());
  }

  @Override
  protected Object replaceObject(Object original) throws IOException {
    observer.accept(original);
    Object value = Views.copyIfView(original);
    if (value instanceof SerializedLambda lambda) {
      capturingClasses.add(lambda.getCapturingClass().replace('/', '.'));
    }
    if (SerializedRecord.standsFor(value)) {
      return SerializedRecord.of(value);
    } else if (value instanceof Serializable) {
      SkippedFields.requireEmpty(value);
      return value;
    } else if (value instanceof Optional<?> optional) {
      return new SerializedOptional(Optional.class, optional.orElse(null));
    } else if (value instanceof OptionalInt some) {
      return new SerializedOptional(OptionalInt.class, some.isEmpty() ? null : some.getAsInt());
    } else if (value instanceof OptionalLong some) {
      return new SerializedOptional(OptionalLong.class, some.isEmpty() ? null : some.getAsLong());
    } else if (value instanceof OptionalDouble some) {
      return new SerializedOptional(
          OptionalDouble.class, some.isEmpty() ? null : some.getAsDouble());
    } else if (value instanceof Path path
        && path.getFileSystem().equals(FileSystems.getDefault())) {
      return new SerializedPath(path.toString());
    }
    return SerializedStatistics.of(value)
        .orElseThrow(() -> new NotSerializableException(refusal(value.getClass())));
  }

  private String refusal(Class<?> type) {
    if (type.isHidden()) {
      return "a lambda of type %s; let that interface extend java.io.Serializable, or create the lambda on the rank"
          .formatted(type.getInterfaces()[0].getName());
    }
    if (type.getName().equals("kotlin.Unit")) {
      return "kotlin.Unit; return a value, or use Compute.execute for a function without one";
    }
    if (isOfJdk(type)
        || Collection.class.isAssignableFrom(type)
        || Map.class.isAssignableFrom(type)) {
      return type.getName()
          + "; copy its content into a list, a map, an array or a record of your own, or create it on the rank, such as with a RankLocal";
    }
    String remedy =
        capturingClasses.contains(type.getName())
            ? "if this is the object that encloses a lambda, copy the fields that the lambda uses"
                + " to local variables, and call only static methods"
            : "make it a record or let it implement java.io.Serializable, or create it on the rank,"
                + " such as with a RankLocal";
    return type.getName() + "; " + remedy;
  }
}
