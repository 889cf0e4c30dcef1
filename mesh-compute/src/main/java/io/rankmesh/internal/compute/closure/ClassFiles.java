package io.rankmesh.internal.compute.closure;

import java.io.IOException;
import java.io.InputStream;
import org.objectweb.asm.Opcodes;

/** Reads class files. */
final class ClassFiles {
  /** The position of the major version in a class file. */
  static final int VERSION_OFFSET = 7;

  private ClassFiles() {}

  /** Returns the bytes of a class, or none if the loader has no such file. */
  static byte[] read(ClassLoader loader, String name) {
    try (InputStream in = loader.getResourceAsStream(name.replace('.', '/') + ".class")) {
      return in == null ? new byte[0] : in.readAllBytes();
    } catch (IOException e) {
      return new byte[0];
    }
  }

  /**
   * Returns a copy of a class file that is marked as Java 17, because ASM refuses versions that it
   * does not know. The mark is part of the digests that builds compare, so it must not change.
   */
  static byte[] forAsm(byte[] classFile) {
    byte[] bytes = classFile.clone();
    bytes[VERSION_OFFSET] = (byte) Opcodes.V17;
    return bytes;
  }
}
