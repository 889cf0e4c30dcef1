package io.rankmesh.internal.compute.code;

import io.rankmesh.internal.compute.graph.GraphCodec;
import java.io.IOException;
import java.io.InputStream;
import java.io.NotSerializableException;
import java.io.ObjectOutputStream;
import java.lang.invoke.SerializedLambda;
import java.lang.reflect.Field;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassVisitor;
import org.objectweb.asm.Handle;
import org.objectweb.asm.MethodVisitor;
import org.objectweb.asm.Opcodes;

/**
 * Finds the JShell variables that a function may read, and sends their values with it. JShell
 * compiles each snippet to a class, and a variable to a static field of that class, so a lambda
 * does not capture it. This class follows the calls in the bytecode, as Spark's ClosureCleaner
 * does.
 */
final class ShellVariables {
  /** The position of the major version in a class file. */
  static final int VERSION_OFFSET = 7;

  private static final String PACKAGE = "REPL";

  /** The class of a snippet. Those that the user has declared are nested in it. */
  private static final Pattern SNIPPET = Pattern.compile(PACKAGE + "/\\$JShell\\$\\w+");

  private final ClassLoader loader;
  private final Set<String> visited = new HashSet<>();
  private final Queue<Variable> unsent = new ArrayDeque<>();

  private final Map<String, Object> written = new HashMap<>();

  private record Variable(String snippet, String name) {}

  /** Identifies the value of a variable. */
  record Value(String name, long checksum) {}

  ShellVariables(ClassLoader loader) {
    this.loader = loader;
  }

  /** Takes a class name with dots or slashes. */
  static boolean isOfShell(String name) {
    return name.startsWith(PACKAGE + ".") || name.startsWith(PACKAGE + "/");
  }

  static boolean isSnippet(String owner) {
    return SNIPPET.matcher(owner).matches();
  }

  static boolean isVariable(String owner, String field) {
    return isSnippet(owner) && !field.equals("$assertionsDisabled");
  }

  static boolean isLoaderOfShell(ClassLoader loader) {
    return loader.getClass().getName().startsWith("jdk.jshell.");
  }

  /** Returns the bytes of a class, or none if the loader has no such file. */
  static byte[] classFile(ClassLoader loader, String name) {
    try (InputStream in = loader.getResourceAsStream(name.replace('.', '/') + ".class")) {
      return in == null ? new byte[0] : in.readAllBytes();
    } catch (IOException e) {
      return new byte[0];
    }
  }

  static ClassReader reader(byte[] classFile) {
    byte[] bytes = classFile.clone();
    bytes[VERSION_OFFSET] = (byte) Opcodes.V17; // ASM refuses versions that are newer than itself
    return new ClassReader(bytes);
  }

  /** Looks at the code of an object that is being serialized. */
  void observe(Object object) {
    if (object instanceof SerializedLambda lambda) {
      visit(lambda.getImplClass(), lambda.getImplMethodName());
    } else if (isOfShell(object.getClass().getName())) {
      visit(object.getClass().getName().replace('.', '/'), "");
    }
  }

  /** Visits the methods of this name of a snippet, or all methods of any other class. */
  private void visit(String owner, String method) {
    boolean isSnippet = isSnippet(owner);
    if (!isOfShell(owner) || !visited.add(isSnippet ? owner + "." + method : owner)) {
      return;
    }
    byte[] bytes = classFile(loader, owner);
    if (bytes.length == 0) {
      throw new IllegalArgumentException(
          "it has code that was typed into JShell, but the function was not; pass a lambda that"
              + " calls the function");
    }
    ClassReader reader = reader(bytes);
    Stream.concat(Stream.of(reader.getSuperName()), Stream.of(reader.getInterfaces()))
        .forEach(parent -> visit(parent, ""));
    reader.accept(
        new ClassVisitor(Opcodes.ASM9) {
          @Override
          public @Nullable MethodVisitor visitMethod(
              int access, String name, String descriptor, String signature, String[] exceptions) {
            return !isSnippet || name.equals(method) ? new Instructions() : null;
          }
        },
        ClassReader.SKIP_DEBUG);
  }

  private final class Instructions extends MethodVisitor {
    Instructions() {
      super(Opcodes.ASM9);
    }

    @Override
    public void visitFieldInsn(int opcode, String owner, String name, String descriptor) {
      if (!isSnippet(owner)) {
        visit(owner, "");
      } else if (opcode == Opcodes.PUTSTATIC) {
        throw new IllegalArgumentException(
            "the function assigns the JShell variable %s, which would change only on its rank; return the value instead"
                .formatted(name));
      } else if (isVariable(owner, name) && visited.add(owner + ":" + name)) {
        unsent.add(new Variable(owner.replace('/', '.'), name));
      }
    }

    @Override
    public void visitTypeInsn(int opcode, String type) {
      visit(type, "");
    }

    @Override
    public void visitMethodInsn(
        int opcode, String owner, String name, String descriptor, boolean isInterface) {
      visit(owner, name);
    }

    @Override
    public void visitInvokeDynamicInsn(
        String name, String descriptor, Handle bootstrap, Object... arguments) {
      for (Object argument : arguments) {
        if (argument instanceof Handle method) {
          visit(method.getOwner(), method.getName());
        }
      }
    }
  }

  /** Writes the variables that were found, and those that the code of their values reads. */
  void write(ObjectOutputStream out) throws IOException, ReflectiveOperationException {
    for (Variable variable = unsent.poll(); variable != null; variable = unsent.poll()) {
      Class<?> snippet = Class.forName(variable.snippet(), false, loader);
      out.writeObject(snippet);
      out.writeUTF(variable.name());
      try {
        Object value = field(snippet, variable.name()).get(null);
        out.writeObject(value);
        written.put(variable.name(), value);
      } catch (NotSerializableException e) {
        throw new NotSerializableException(
            "the JShell variable " + variable.name() + ", which has " + e.getMessage());
      }
    }
    out.writeObject(null);
  }

  /** Returns the values that were written. */
  Set<Value> values(GraphCodec codec) {
    Set<Value> values = new HashSet<>();
    written.forEach(
        (name, value) -> {
          CRC32C checksum = new CRC32C();
          checksum.update(codec.serialize(Optional.ofNullable(value)));
          values.add(new Value(name, checksum.getValue()));
        });
    return values;
  }

  static Field field(Class<?> snippet, String name) throws NoSuchFieldException {
    Field field = snippet.getDeclaredField(name);
    field.setAccessible(true);
    return field;
  }
}
