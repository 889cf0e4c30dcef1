package io.rankmesh.internal.compute.closure;

import io.rankmesh.compute.RankLocal;
import io.rankmesh.internal.compute.graph.Digests;
import io.rankmesh.internal.compute.graph.GraphCodec;
import java.io.IOException;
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
import java.util.stream.Stream;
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
  private final ClassLoader loader;
  private final Set<String> visited = new HashSet<>();
  private final Queue<Variable> unsent = new ArrayDeque<>();

  private final Map<String, Object> written = new HashMap<>();

  /** The name of the variable that is being serialized, if it holds a RankLocal. */
  private Optional<String> holderOfKey = Optional.empty();

  private record Variable(String snippet, String name) {}

  /**
   * The name of a JShell variable and a digest of its value. Used to detect concurrent calls that
   * need different values.
   */
  record Value(String name, long digest) {}

  ShellVariables(ClassLoader loader) {
    this.loader = loader;
  }

  /**
   * Finds the JShell variables that the code of an object may read. Called for each serialized
   * object.
   */
  void observe(Object object) {
    if (object instanceof StateKey key) {
      holderOfKey.ifPresent(key::nameAfter);
    } else if (object instanceof SerializedLambda lambda) {
      visit(lambda.getImplClass(), lambda.getImplMethodName());
    } else if (ShellClasses.isOfShell(object.getClass().getName())) {
      visit(object.getClass().getName().replace('.', '/'), "");
    }
  }

  /**
   * Scans a JShell class for the variables that it reads. In a snippet class, only the methods
   * named {@code method} are scanned.
   */
  private void visit(String owner, String method) {
    boolean isSnippet = ShellClasses.isSnippet(owner);
    if (!ShellClasses.isOfShell(owner) || !visited.add(isSnippet ? owner + "." + method : owner)) {
      return;
    }
    byte[] bytes = ClassFiles.read(loader, owner);
    if (bytes.length == 0) {
      throw new IllegalArgumentException(
          "it has code that was typed into JShell, but the function was not; pass a lambda that"
              + " calls the function");
    }
    ClassReader reader = new ClassReader(ClassFiles.forAsm(bytes));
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
      if (!ShellClasses.isSnippet(owner)) {
        visit(owner, "");
      } else if (opcode == Opcodes.PUTSTATIC) {
        throw new IllegalArgumentException(
            "the function assigns the JShell variable %s, which would change only on its rank; return the value instead"
                .formatted(name));
      } else if (ShellClasses.isVariable(owner, name) && visited.add(owner + ":" + name)) {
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

  /**
   * Serializes the JShell variables that {@link #observe} has found. If a value, such as a lambda,
   * reads further variables, serializes those too.
   */
  void write(ObjectOutputStream out) throws IOException, ReflectiveOperationException {
    for (Variable variable = unsent.poll(); variable != null; variable = unsent.poll()) {
      Class<?> snippet = Class.forName(variable.snippet(), false, loader);
      out.writeObject(snippet);
      out.writeUTF(variable.name());
      try {
        Object value = field(snippet, variable.name()).get(null);
        holderOfKey = Optional.of(variable.name()).filter(name -> value instanceof RankLocal);
        out.writeObject(value);
        written.put(variable.name(), value);
      } catch (NotSerializableException e) {
        throw new NotSerializableException(
            "the JShell variable " + variable.name() + ", which has " + e.getMessage());
      }
    }
    out.writeObject(null);
  }

  /** Returns the name and digest of each variable that {@link #write} has serialized. */
  Set<Value> values(GraphCodec codec) {
    Set<Value> values = new HashSet<>();
    written.forEach((name, value) ->
        values.add(new Value(name, Digests.of(codec.serialize(Optional.ofNullable(value))))));
    return values;
  }

  static Field field(Class<?> snippet, String name) throws NoSuchFieldException {
    Field field = snippet.getDeclaredField(name);
    field.setAccessible(true);
    return field;
  }
}
