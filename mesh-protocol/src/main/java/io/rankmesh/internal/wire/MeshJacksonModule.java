package io.rankmesh.internal.wire;

import com.fasterxml.jackson.core.Version;
import com.fasterxml.jackson.databind.cfg.PackageVersion;
import com.fasterxml.jackson.databind.module.SimpleModule;
import io.rankmesh.protocol.routing.Payload;

/**
 * Registers the sealed types and the payloads of the mesh with Jackson. Only the mesh's own
 * bindings load this module.
 */
public final class MeshJacksonModule extends SimpleModule {
  private static final long serialVersionUID = 1L;

  /** The oldest supported minor version of Jackson 2. Earlier ones can't create some records. */
  private static final int FIRST_MINOR = 18;

  public MeshJacksonModule() {
    super("rankmesh");
    setMixInAnnotation(Payload.class, Attachments.PayloadMixIn.class);
  }

  /**
   * Checks the version of Jackson, before any class is used that an old version lacks.
   *
   * @throws IllegalStateException if the application has a version of Jackson that is too old
   */
  static void checkJacksonVersion() {
    Version found = PackageVersion.VERSION;
    if (found.getMajorVersion() == 2 && found.getMinorVersion() < FIRST_MINOR) {
      throw new IllegalStateException(
          "Rankmesh needs Jackson 2.%s or later, found %s; import io.rankmesh:mesh-bom in the"
                  .formatted(FIRST_MINOR, found)
              + " dependencyManagement of your project");
    }
  }

  @Override
  public void setupModule(SetupContext context) {
    super.setupModule(context);
    context.insertAnnotationIntrospector(new SealedTypeIntrospector());
  }
}
