package io.rankmesh.internal.protocol;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks a variant or an enum constant that nodes with an earlier revision of the protocol can't
 * read. It may be sent or stored only after a {@code FeatureGate} for that revision has opened.
 */
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.TYPE, ElementType.FIELD})
public @interface Since {
  /** Returns the first {@code mesh.protocol-revision} that has the variant or constant. */
  int value();
}
