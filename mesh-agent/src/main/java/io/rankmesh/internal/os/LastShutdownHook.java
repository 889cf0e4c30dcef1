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
   * @throws IllegalStateException if the JVM was started without the option that allows it
   */
  public static void add(Runnable hook) {
    try {
      Object access =
          Class.forName(ACCESS + ".SharedSecrets").getMethod("getJavaLangAccess").invoke(null);
      Class.forName(ACCESS + ".JavaLangAccess")
          .getMethod("registerShutdownHook", int.class, boolean.class, Runnable.class)
          .invoke(access, SLOT, false, hook);
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException(
          "this JVM can't wait for the shutdown hooks; start it with bin/mesh, or with --add-exports=java.base/%s=ALL-UNNAMED"
              .formatted(ACCESS),
          e);
    }
  }
}
