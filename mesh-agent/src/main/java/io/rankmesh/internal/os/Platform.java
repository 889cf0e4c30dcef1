package io.rankmesh.internal.os;

/** The operating system of this JVM. Prefer to check for a feature, where that is possible. */
public final class Platform {
  static final boolean IS_LINUX = System.getProperty("os.name").equals("Linux");
  public static final boolean IS_WINDOWS = System.getProperty("os.name").startsWith("Windows");

  private Platform() {}
}
