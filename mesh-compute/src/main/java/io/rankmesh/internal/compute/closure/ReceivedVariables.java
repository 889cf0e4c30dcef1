package io.rankmesh.internal.compute.closure;

import java.io.IOException;
import java.io.ObjectInputStream;
import java.lang.reflect.Field;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import org.objectweb.asm.ClassVisitor;
import org.objectweb.asm.MethodVisitor;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.Type;

/**
 * The JShell variables that a rank has received with a function or an initializer. Thread-safe.
 *
 * <p>{@link ShellVariables} can't find the code that a function reaches through an interface, such
 * as the methods of a task's input or of a RankLocal's value. Such code may read a variable that
 * the driver has not sent. So the rank counts the running calls that have set each variable, and an
 * access throws if there are none.
 */
public final class ReceivedVariables {
  private static final String CALLS = "$calls";

  private final Map<Field, Object> values = new HashMap<>();

  private ReceivedVariables() {}

  /** Reads what {@link ShellVariables#write} has written. */
  static ReceivedVariables read(ObjectInputStream in)
      throws IOException, ReflectiveOperationException {
    ReceivedVariables received = new ReceivedVariables();
    for (Object snippet = in.readObject(); snippet != null; snippet = in.readObject()) {
      received.values.put(ShellVariables.field((Class<?>) snippet, in.readUTF()), in.readObject());
    }
    return received;
  }

  Map<String, Object> byName() {
    Map<String, Object> named = new TreeMap<>();
    values.forEach((variable, value) -> named.put(variable.getName(), value));
    return named;
  }

  /**
   * Assigns the received values to the static fields of the rank's JShell classes, and allows
   * access to them until {@link #release}.
   *
   * @return the previous values of the variables that other running calls have set
   */
  Map<Field, Object> assign() {
    Map<Field, Object> replaced = new HashMap<>();
    forEach((variable, calls) -> {
      if (calls.getInt(null) > 0) {
        replaced.put(variable, variable.get(null));
      }
      variable.set(null, values.get(variable));
      calls.setInt(null, calls.getInt(null) + 1);
    });
    return replaced;
  }

  /**
   * Ends this call's access to the JShell variables that {@link #assign} has set, and restores the
   * values in {@code earlier}.
   */
  void release(Map<Field, Object> earlier) {
    forEach((variable, calls) -> {
      if (earlier.containsKey(variable)) {
        variable.set(null, earlier.get(variable));
      }
      calls.setInt(null, calls.getInt(null) - 1);
    });
  }

  private interface Update {
    void apply(Field variable, Field calls) throws IllegalAccessException;
  }

  private void forEach(Update update) {
    for (Field variable : values.keySet()) {
      Class<?> snippet = variable.getDeclaringClass();
      synchronized (snippet) {
        try {
          update.apply(variable, ShellVariables.field(snippet, CALLS));
        } catch (ReflectiveOperationException e) {
          throw new IllegalStateException(snippet + " was not loaded from the driver", e);
        }
      }
    }
  }

  /**
   * Throws if code on a rank uses a JShell variable that the driver has not sent. This check is
   * inserted into the bytecode before each access.
   *
   * @param calls the number of running functions that were sent with this variable
   */
  public static void require(int calls, String name) {
    if (calls == 0) {
      throw new IllegalStateException(
          "the JShell variable %s has no value here, because only an item, a constructor or the state of the rank uses it; copy it to a field or a local variable of that code"
              .formatted(name));
    }
  }

  /**
   * Returns a visitor that inserts {@link #require} before each access to a JShell variable, so
   * that using one that the driver has not sent throws. Also adds the counter field that the check
   * reads.
   */
  static ClassVisitor guard(String name, ClassVisitor next) {
    if (ShellClasses.isSnippet(name)) {
      next.visitField(Opcodes.ACC_PUBLIC | Opcodes.ACC_STATIC, CALLS, "I", null, null).visitEnd();
    }
    return new ClassVisitor(Opcodes.ASM9, next) {
      @Override
      public MethodVisitor visitMethod(
          int access, String method, String descriptor, String signature, String[] exceptions) {
        return new Checks(super.visitMethod(access, method, descriptor, signature, exceptions));
      }
    };
  }

  private static final class Checks extends MethodVisitor {
    Checks(MethodVisitor next) {
      super(Opcodes.ASM9, next);
    }

    @Override
    public void visitFieldInsn(int opcode, String owner, String name, String descriptor) {
      if (ShellClasses.isVariable(owner, name)) {
        super.visitFieldInsn(Opcodes.GETSTATIC, owner, CALLS, "I");
        super.visitLdcInsn(name);
        super.visitMethodInsn(
            Opcodes.INVOKESTATIC,
            Type.getInternalName(ReceivedVariables.class),
            "require",
            "(ILjava/lang/String;)V",
            false);
      }
      super.visitFieldInsn(opcode, owner, name, descriptor);
    }

    @Override
    public void visitMaxs(int stack, int locals) {
      super.visitMaxs(stack + 2, locals);
    }
  }
}
