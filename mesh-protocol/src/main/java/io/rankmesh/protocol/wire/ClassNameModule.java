package io.rankmesh.protocol.wire;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.cfg.MapperConfig;
import com.fasterxml.jackson.databind.jsontype.PolymorphicTypeValidator;
import com.fasterxml.jackson.databind.module.SimpleModule;
import java.io.IOException;

/**
 * Restricts the two places where Jackson itself reads the name of a class, and would initialize any
 * class: a field of type Class, and {@code @JsonTypeInfo(use = CLASS)}.
 */
final class ClassNameModule extends SimpleModule {
  private static final long serialVersionUID = 1L;

  private final transient AllowedTypes types;

  ClassNameModule(AllowedTypes types) {
    super("rankmesh-class-names");
    this.types = types;
    addDeserializer(Class.class, new ClassDeserializer());
  }

  @Override
  public void setupModule(SetupContext context) {
    super.setupModule(context);
    context.<ObjectMapper>getOwner().setPolymorphicTypeValidator(new Validator());
  }

  private final class ClassDeserializer extends JsonDeserializer<Class<?>> {
    @Override
    public Class<?> deserialize(JsonParser in, DeserializationContext context) throws IOException {
      return types.load(in.getText());
    }
  }

  /** Also allows the subclasses of a type of the application, which has annotated it for that. */
  private final class Validator extends PolymorphicTypeValidator.Base {
    private static final long serialVersionUID = 1L;

    @Override
    public Validity validateSubClassName(MapperConfig<?> config, JavaType base, String name) {
      Class<?> declared = base.getRawClass();
      Class<?> type = types.load(name);
      boolean isOfApplication = !declared.getName().matches("(javax?|scala|kotlin)\\..*");
      return declared.isAssignableFrom(type)
              && (isOfApplication || types.isAllowed(type) || Container.named(name).isPresent())
          ? Validity.ALLOWED
          : Validity.DENIED;
    }
  }
}
