package io.rankmesh.internal.compute.closure;

import io.rankmesh.internal.settings.Settings;
import java.lang.invoke.MethodHandleInfo;
import java.lang.invoke.SerializedLambda;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassVisitor;
import org.objectweb.asm.Label;
import org.objectweb.asm.MethodVisitor;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.Type;

/**
 * Lists the values that a function captures, with the names that they have in the source code. A
 * record is listed as its components.
 */
final class CapturedValues {
  private static final int MAX_DEPTH = 3;

  private final ClassLoader loader;
  private final List<Value> values = new ArrayList<>();
  private final Map<String, LambdaBody> bodies = new HashMap<>();

  /**
   * A captured value, or a part of one.
   *
   * @param key does not depend on line numbers or on the options of the compiler
   * @param name for the user, such as {@code the captured value options.rate (Train.java:12)}
   */
  record Value(String key, String name, @Nullable Object value) {}

  CapturedValues(ClassLoader loader) {
    this.loader = loader;
  }

  List<Value> values() {
    return values;
  }

  /** Adds the variables of a lambda. Their names are known if it was compiled with {@code -g}. */
  void addLambda(SerializedLambda lambda) {
    String method = lambda.getImplClass() + "::" + lambda.getImplMethodName();
    LambdaBody body = bodies.computeIfAbsent(method, first -> new LambdaBody(lambda, loader));
    List<Type> types =
        new ArrayList<>(List.of(Type.getArgumentTypes(lambda.getImplMethodSignature())));
    if (lambda.getImplMethodKind() != MethodHandleInfo.REF_invokeStatic) {
      types.add(0, Type.getObjectType(lambda.getImplClass()));
    }
    int slot = 0;
    for (int i = 0; i < lambda.getCapturedArgCount(); i++) {
      String variable = body.variables.get(slot);
      String place = body.place();
      add(
          method + " " + i,
          variable == null ? "#" + (i + 1) : variable,
          variable == null
              ? " (%s, in the lambda at %s; compile with -g to see names)"
                  .formatted(types.get(i).getClassName(), place)
              : " (" + place + ")",
          lambda.getCapturedArg(i),
          0);
      slot += types.get(i).getSize();
    }
  }

  /** Adds the fields of a function that is a record, or an instance of another class. */
  void addFields(Object function) {
    String type = ShellClasses.kindOf(function);
    fields(function)
        .forEach((name, value) -> add(type + " " + name, name, " of " + type, value, 0));
  }

  void addShellVariable(String name, @Nullable Object value) {
    add("JShell " + name, name, " (JShell)", value, 0);
  }

  private void add(String key, String name, String suffix, @Nullable Object value, int depth) {
    if (Settings.isSecret(name)) {
      return; // skip secrets: a weak one could be guessed from its separate digest
    }
    if (value instanceof Record && depth < MAX_DEPTH) {
      fields(value)
          .forEach(
              (field, part) -> add(key + "." + field, name + "." + field, suffix, part, depth + 1));
    } else if (value == null || !value.getClass().isHidden()) { // lambdas go through addLambda
      values.add(
          new Value(
              ShellClasses.withoutNumbers(key), "the captured value " + name + suffix, value));
    }
  }

  private static Map<String, @Nullable Object> fields(Object object) {
    Map<String, @Nullable Object> fields = new HashMap<>();
    for (Field field : object.getClass().getDeclaredFields()) {
      if ((field.getModifiers() & (Modifier.STATIC | Modifier.TRANSIENT)) == 0
          && field.trySetAccessible()) {
        try {
          fields.put(field.getName().replaceFirst("^val[$]", ""), field.get(object));
        } catch (IllegalAccessException e) {
          throw new IllegalStateException(field + " has just been made accessible", e);
        }
      }
    }
    return fields;
  }

  /** The debug information of the method that implements a lambda. */
  private static final class LambdaBody extends ClassVisitor {
    private final SerializedLambda lambda;
    private final Map<Integer, String> variables = new HashMap<>(); // by slot
    private String file;
    private int line;

    LambdaBody(SerializedLambda lambda, ClassLoader loader) {
      super(Opcodes.ASM9);
      this.lambda = lambda;
      this.file = lambda.getImplClass().replace('/', '.');
      byte[] bytes = ClassFiles.read(loader, file);
      if (bytes.length > 0) {
        new ClassReader(ClassFiles.forAsm(bytes)).accept(this, ClassReader.SKIP_FRAMES);
      }
    }

    String place() {
      return line == 0 ? file : file + ":" + line;
    }

    @Override
    public void visitSource(@Nullable String source, @Nullable String debug) {
      file = source == null ? file : source;
    }

    @Override
    public @Nullable MethodVisitor visitMethod(
        int access, String name, String descriptor, String signature, String[] exceptions) {
      if (!name.equals(lambda.getImplMethodName())
          || !descriptor.equals(lambda.getImplMethodSignature())) {
        return null;
      }
      return new MethodVisitor(Opcodes.ASM9) {
        @Override
        public void visitLineNumber(int number, Label start) {
          line = line == 0 ? number : line;
        }

        @Override
        public void visitLocalVariable(
            String variable, String type, String generics, Label start, Label end, int slot) {
          variables.putIfAbsent(slot, variable);
        }
      };
    }
  }
}
