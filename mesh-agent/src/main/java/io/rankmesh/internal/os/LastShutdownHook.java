package io.rankmesh.internal.os;

/**
 * Runs code after all shutdown hooks of this JVM have ended. Java has no API for that, so this uses
 * the mechanism that runs those hooks and {@code File.deleteOnExit}.
 */
public final class LastShutdownHook {
  /** The last of the ten positions in {@code java.lang.Shutdown}. The JDK uses the first three. */
  private static final int SLOT = 9;

  private static final String ACCESS = "jdk.internal.access";

  private LastShutdownHook() {}

  /**
   * Registers the hook, which runs on the thread that ends the JVM. Call this only once.
   *
   * @return false if this JDK lacks the mechanism, or was started without {@code
   *     --add-exports=java.base/jdk.internal.access=ALL-UNNAMED}. The hook is then an ordinary one,
   *     which runs at the same time as the others.
   */
  public static boolean add(Runnable hook) {
    try {
      Object access =
          Class.forName(ACCESS + ".SharedSecrets").getMethod("getJavaLangAccess").invoke(null);
      Class.forName(ACCESS + ".JavaLangAccess")
          .getMethod("registerShutdownHook", int.class, boolean.class, Runnable.class)
          .invoke(access, SLOT, false, hook);
      return true;
    } catch (ReflectiveOperationException | RuntimeException e) {
      Runtime.getRuntime().addShutdownHook(new Thread(hook, "mesh-exit"));
      return false;
    }
  }
}
