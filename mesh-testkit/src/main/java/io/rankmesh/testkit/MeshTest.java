package io.rankmesh.testkit;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Runs the tests of a class with a mesh in this JVM. All tests of the class, and of its nested
 * classes, share the mesh. Methods and constructors can have parameters of type {@link TestMesh}
 * and {@link io.rankmesh.Mesh}.
 *
 * <pre>{@code
 * @MeshTest
 * class TrainerTest {
 *   @Test
 *   void continuesWithoutALostRank(TestMesh mesh) {
 *     World world = mesh.world("slot=4");
 *     mesh.kill(world, 3);
 *     ...
 *   }
 * }
 * }</pre>
 */
@Documented
@Inherited
@Target({ElementType.TYPE, ElementType.ANNOTATION_TYPE})
@Retention(RetentionPolicy.RUNTIME)
@ExtendWith(MeshExtension.class)
public @interface MeshTest {
  /**
   * Number of hosts. A world of shape {@code host=2,slot=4} needs 2, as in production. Each host
   * can {@linkplain TestMesh#leave leave}.
   */
  int hosts() default 1;

  /**
   * Settings, one per element, such as {@code "mesh.system.world-eviction-timeout = 1s"}. They
   * override the {@code application.conf} on the class path, but not system properties, and also
   * apply to ranks with their own JVM.
   */
  String[] settings() default {};
}
