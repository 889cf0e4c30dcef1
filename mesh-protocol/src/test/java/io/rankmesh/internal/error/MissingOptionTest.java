package io.rankmesh.internal.error;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import java.lang.classfile.ClassFile;
import java.lang.constant.ClassDesc;
import java.lang.invoke.MethodHandles;
import java.util.zip.CRC32;
import org.junit.jupiter.api.Test;

/** Provokes the real errors, because only their messages name what is missing. */
class MissingOptionTest {
  @Test
  void aRankThatCannotLoadPreviewFeaturesSaysHowToEnableThem() {
    byte[] preview =
        ClassFile.of()
            .build(
                ClassDesc.of(getClass().getPackageName(), "Preview"),
                type ->
                    type.withVersion(
                        ClassFile.latestMajorVersion(), ClassFile.PREVIEW_MINOR_VERSION));

    Throwable error = catchThrowable(() -> MethodHandles.lookup().defineClass(preview));

    assertThat(Throwables.describe(error))
        .contains("withJvmProcs(\"--enable-preview\")", "MESH_NODE_JAVA_OPTIONS=--enable-preview");
  }

  @Test
  void aFailedInitializerNamesItsCause() {
    var error = new ExceptionInInitializerError(new IllegalStateException("no model"));

    assertThat(Throwables.message(error)).endsWith("no model");
  }

  @Test
  void namesTheOptionThatAllowsUnsafe() {
    var denied = new UnsupportedOperationException("objectFieldOffset");
    var frame =
        new StackTraceElement("sun.misc.Unsafe", "beforeMemoryAccessSlow", "Unsafe.java", 1);
    denied.setStackTrace(new StackTraceElement[] {frame});
    var error = new ExceptionInInitializerError(new ExceptionInInitializerError(denied));

    assertThat(Throwables.message(error)).endsWith("--sun-misc-unsafe-memory-access=allow");
  }

  @Test
  void namesAMissingModule() {
    assertThat(MissingOption.of(catchThrowable(() -> Class.forName("jdk.incubator.vector.Vector"))))
        .contains("--add-modules=jdk.incubator.vector");
  }

  @Test
  void namesAPackageThatIsNotOpen() {
    Throwable error = catchThrowable(() -> CRC32.class.getDeclaredField("crc").setAccessible(true));

    assertThat(MissingOption.of(error)).contains("--add-opens=java.base/java.util.zip=ALL-UNNAMED");
  }

  @Test
  void namesNoOptionForAnotherMissingClass() {
    assertThat(MissingOption.of(catchThrowable(() -> Class.forName("org.Absent")))).isEmpty();
  }
}
