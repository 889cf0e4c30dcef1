package io.rankmesh.internal.wire;

import com.fasterxml.jackson.databind.BeanProperty;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.SerializationConfig;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.cfg.CacheProvider;
import com.fasterxml.jackson.databind.ser.DefaultSerializerProvider;
import com.fasterxml.jackson.databind.ser.SerializerFactory;
import com.fasterxml.jackson.databind.ser.impl.FailingSerializer;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Lets the {@link ValueRules} choose each serializer that Jackson looks up for a {@link Slot}.
 * Jackson keeps the result for that field and class, so the rules run once, not for each message.
 */
final class CheckingProvider extends DefaultSerializerProvider {
  private static final long serialVersionUID = 1L;

  private final transient ValueRules rules;
  private final transient AllowedTypes types;

  /** Keeps what the application's modules have set in the original, such as how to write null. */
  CheckingProvider(ValueRules rules, AllowedTypes types, SerializerProvider original) {
    super((DefaultSerializerProvider) original);
    this.rules = rules;
    this.types = types;
  }

  private CheckingProvider(
      CheckingProvider blueprint, SerializationConfig config, SerializerFactory factory) {
    super(blueprint, config, factory);
    this.rules = blueprint.rules;
    this.types = blueprint.types;
  }

  private CheckingProvider(CheckingProvider blueprint, CacheProvider caches) {
    super(blueprint, caches);
    this.rules = blueprint.rules;
    this.types = blueprint.types;
  }

  @Override
  public DefaultSerializerProvider withCaches(CacheProvider caches) {
    return new CheckingProvider(this, caches);
  }

  @Override
  public DefaultSerializerProvider createInstance(
      SerializationConfig config, SerializerFactory factory) {
    return new CheckingProvider(this, config, factory);
  }

  @Override
  public DefaultSerializerProvider copy() {
    return new CheckingProvider(rules, types, this);
  }

  @Override
  public JsonSerializer<Object> findValueSerializer(Class<?> type, @Nullable BeanProperty property)
      throws JsonMappingException {
    JavaType full = constructType(type);
    return findValueSerializer(
        full, property == null && types.isBound(type) ? Slot.root(full) : property);
  }

  @Override
  public JsonSerializer<Object> findValueSerializer(JavaType type, @Nullable BeanProperty property)
      throws JsonMappingException {
    return checked(type, property, inner -> super.findValueSerializer(type, inner));
  }

  @Override
  public JsonSerializer<Object> findPrimaryPropertySerializer(
      Class<?> type, @Nullable BeanProperty property) throws JsonMappingException {
    return findPrimaryPropertySerializer(constructType(type), property);
  }

  @Override
  public JsonSerializer<Object> findPrimaryPropertySerializer(
      JavaType type, @Nullable BeanProperty property) throws JsonMappingException {
    return checked(type, property, inner -> super.findPrimaryPropertySerializer(type, inner));
  }

  @Override
  public JsonSerializer<Object> findContentValueSerializer(
      Class<?> type, @Nullable BeanProperty property) throws JsonMappingException {
    return findContentValueSerializer(constructType(type), property);
  }

  @Override
  public JsonSerializer<Object> findContentValueSerializer(
      JavaType type, @Nullable BeanProperty property) throws JsonMappingException {
    return checked(type, property, inner -> super.findContentValueSerializer(type, inner));
  }

  @Override
  public JsonSerializer<Object> findKeySerializer(JavaType type, @Nullable BeanProperty property)
      throws JsonMappingException {
    JsonSerializer<Object> writer = super.findKeySerializer(type, property);
    return Slot.find(property)
        .flatMap(Slot::keys)
        .map(declared -> rules.keyWriter(declared, writer))
        .orElse(writer);
  }

  @Override
  public JsonSerializer<Object> findNullValueSerializer(@Nullable BeanProperty property)
      throws JsonMappingException {
    return Slot.find(property)
            .filter(slot ->
                slot.isField()
                    && (JdkValues.writesEmptyAsNull(slot.declared())
                        || slot.declared().hasRawClass(JsonNode.class)))
            .isPresent()
        ? new TaggedNull()
        : super.findNullValueSerializer(property);
  }

  @Override
  public JsonSerializer<Object> findNullKeySerializer(
      JavaType type, @Nullable BeanProperty property) throws JsonMappingException {
    JsonSerializer<Object> writer = super.findNullKeySerializer(type, property);
    return writer instanceof FailingSerializer
        ? Guard.refusing("a map has null as a key; remove it, or send a list of records")
        : writer;
  }

  /** One of Jackson's own lookups. */
  private interface Lookup {
    JsonSerializer<Object> find(@Nullable BeanProperty property) throws JsonMappingException;
  }

  private JsonSerializer<Object> checked(
      JavaType type, @Nullable BeanProperty property, Lookup lookup) throws JsonMappingException {
    Optional<Slot> slot = Slot.find(property);
    if (property == null || slot.isEmpty()) {
      return lookup.find(property);
    }
    return rules.writer(
        new ValueRules.Use(
            slot.get(), type, property, this, inner -> lookup.find(Slot.carrier(property, inner))));
  }
}
