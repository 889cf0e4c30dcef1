package io.rankmesh.internal.compute.closure;

import java.lang.ref.WeakReference;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassVisitor;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.FieldVisitor;
import org.objectweb.asm.MethodVisitor;
import org.objectweb.asm.Opcodes;

/**
 * One rank's copy of the classes of a JShell, as they are between two edits. Each snippet has a
 * loader of its own, which outlasts an edit unless the snippet or a class that it uses has changed.
 * So the rank's objects of the other classes stay usable.
 */
final class ShellClassLoader extends ClassLoader {
  static {
    registerAsParallelCapable();
  }

  private final DriverClassLoader driver;
  private final Map<Version, WeakReference<Snippet>> allVersions;
  private final Map<String, Snippet> snippets = new ConcurrentHashMap<>();

  private record Version(String snippet, Map<String, Long> digests) {}

  ShellClassLoader(DriverClassLoader driver) {
    this(driver, new HashMap<>());
  }

  private ShellClassLoader(
      DriverClassLoader driver, Map<Version, WeakReference<Snippet>> allVersions) {
    super("jshell", driver);
    this.driver = driver;
    this.allVersions = allVersions;
  }

  ShellClassLoader afterEdit() {
    return new ShellClassLoader(driver, allVersions);
  }

  /**
   * Returns whether a class comes from a snippet of this JShell that an edit has since affected.
   * May block.
   */
  boolean isOutdated(Class<?> type) throws ClassNotFoundException {
    return type.getClassLoader() instanceof Snippet snippet
        && snippet.isOfSameShell(this)
        && !snippet.equals(snippet(snippet.name));
  }

  /**
   * Loads a private copy of each JShell class, even in JShell's own JVM. The original classes hold
   * the user's variables, which a rank must not overwrite.
   */
  @Override
  protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
    return ShellClasses.isOfShell(name)
        ? snippet(ShellClasses.snippetOf(name)).loadClass(name)
        : driver.loadClass(name);
  }

  private Snippet snippet(String name) throws ClassNotFoundException {
    Snippet known = snippets.get(name);
    if (known != null) {
      return known;
    }
    Version version = new Version(name, driver.digests(name));
    synchronized (allVersions) {
      allVersions.values().removeIf(unused -> unused.refersTo(null));
      Snippet same =
          Optional.ofNullable(allVersions.get(version))
              .map(WeakReference::get)
              .orElseGet(() -> new Snippet(name, this));
      allVersions.put(version, new WeakReference<>(same));
      return snippets.computeIfAbsent(name, first -> same);
    }
  }

  private static final class Snippet extends ClassLoader {
    static {
      registerAsParallelCapable();
    }

    private final String name;
    private final ShellClassLoader shell;

    Snippet(String name, ShellClassLoader shell) {
      super("jshell", shell);
      this.name = name;
      this.shell = shell;
    }

    boolean isOfSameShell(ShellClassLoader other) {
      return shell.driver.equals(other.driver);
    }

    @Override
    protected Class<?> loadClass(String type, boolean resolve) throws ClassNotFoundException {
      if (!ShellClasses.snippetOf(type).equals(name)) {
        return shell.loadClass(type);
      }
      synchronized (getClassLoadingLock(type)) {
        Class<?> known = findLoadedClass(type);
        if (known != null) {
          return known;
        }
        byte[] original = shell.driver.classFile(type);
        ClassWriter writer = new ClassWriter(0);
        new ClassReader(ClassFiles.forAsm(original))
            .accept(new Opener(ReceivedVariables.guard(type, writer)), 0);
        byte[] code = writer.toByteArray();
        code[ClassFiles.VERSION_OFFSET] = original[ClassFiles.VERSION_OFFSET];
        return defineClass(type, code, 0, code.length);
      }
    }
  }

  /**
   * Unseals a class, and makes all that is not private public. Each snippet has its own loader, and
   * neither package access nor sealing works across loaders.
   */
  private static final class Opener extends ClassVisitor {
    Opener(ClassVisitor next) {
      super(Opcodes.ASM9, next);
    }

    private static int open(int access) {
      return (access & Opcodes.ACC_PRIVATE) != 0
          ? access
          : (access & ~Opcodes.ACC_PROTECTED) | Opcodes.ACC_PUBLIC;
    }

    @Override
    public void visit(
        int version, int access, String name, String signature, String parent, String[] parents) {
      super.visit(version, open(access), name, signature, parent, parents);
    }

    @Override
    public void visitPermittedSubclass(String subclass) {}

    @Override
    public FieldVisitor visitField(
        int access, String name, String descriptor, String signature, Object value) {
      return super.visitField(open(access), name, descriptor, signature, value);
    }

    @Override
    public MethodVisitor visitMethod(
        int access, String name, String descriptor, String signature, String[] exceptions) {
      return super.visitMethod(open(access), name, descriptor, signature, exceptions);
    }
  }
}
