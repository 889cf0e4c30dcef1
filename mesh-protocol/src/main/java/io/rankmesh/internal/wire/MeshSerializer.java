package io.rankmesh.internal.wire;

import akka.actor.ExtendedActorSystem;
import akka.actor.typed.ActorSystem;
import akka.serialization.SerializationExtension;
import akka.serialization.SerializerWithStringManifest;
import akka.serialization.jackson.JacksonObjectMapperProvider;
import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.exc.StreamConstraintsException;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.dataformat.cbor.CBORFactory;
import io.rankmesh.internal.error.Throwables;
import io.rankmesh.internal.settings.Settings;
import io.rankmesh.protocol.routing.Payload;
import java.io.IOException;
import java.io.NotSerializableException;
import java.io.UncheckedIOException;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The serializer {@code mesh-cbor}. It writes the mesh's own messages with a fixed set of Jackson
 * modules, and user values with the application's modules and the {@link ValueModule}. The manifest
 * is one of the {@link WireNames}, or the name of the application's class.
 *
 * <p>Akka calls it for the classes that are bound to it, and gets one array. The {@link
 * PayloadCodec} also calls it for standard types, and gets attachments.
 */
public final class MeshSerializer extends SerializerWithStringManifest {

  /** The identifier of this serializer in Akka. It is part of the wire format. */
  static final int ID = 7370617;

  /**
   * The upper bound of {@code mesh.max-message-size}. The longest array that all JVMs can allocate
   * is a little below 2 GiB.
   */
  private static final long LARGEST_LIMIT = 2047L << 20;

  /**
   * The levels of nesting that the caller's thread reads. Reading takes more stack than writing, so
   * a deeper value gets a thread with a {@link #DEEP_STACK_BYTES large stack}.
   */
  private static final int SHALLOW_LEVELS = 64;

  /** Above the 1000 levels that Jackson writes, because its reader counts a BigDecimal as one. */
  private static final int DEEP_LEVELS = 1024;

  private static final long DEEP_STACK_BYTES = 64L << 20;

  private final long maxMessageSize;
  private final AkkaSerializers registry;
  private final AllowedTypes types;

  private final ObjectMapper protocol;
  private final ObjectMapper values;
  private final JsonFactory shallow;
  private final Map<String, ObjectReader> readers = new ConcurrentHashMap<>();

  public MeshSerializer(ExtendedActorSystem system) {
    // Check Jackson's version here, and use Jackson in no static initializer: an Error from an
    // initializer would leave the half-started ActorSystem running.
    MeshJacksonModule.checkJacksonVersion();
    this.maxMessageSize =
        Settings.at(system.settings().config(), "mesh")
            .bytes("max-message-size", 1024, LARGEST_LIMIT);
    this.registry = new AkkaSerializers(system);
    this.types =
        new AllowedTypes(
            registry, system.settings().config(), system.dynamicAccess().classLoader());
    JacksonObjectMapperProvider provider = JacksonObjectMapperProvider.get(system);
    this.protocol = mapper(provider, "mesh-cbor");
    this.values =
        mapper(provider, "mesh-values")
            .registerModules(new MeshJacksonModule(), new ValueModule(types));
    this.shallow = values.getFactory().copy().setCodec(values);
    shallow.setStreamReadConstraints(anyLength(SHALLOW_LEVELS));
  }

  private static ObjectMapper mapper(JacksonObjectMapperProvider provider, String binding) {
    // Interning the keys of a large map would double the time to read it.
    // Keys with equal hashes must not fail at the receiver.
    CBORFactory cbor =
        CBORFactory.builder()
            .disable(JsonFactory.Feature.INTERN_FIELD_NAMES)
            .disable(JsonFactory.Feature.FAIL_ON_SYMBOL_HASH_OVERFLOW)
            .build();
    ObjectMapper mapper = provider.getOrCreate(binding, Optional.of(cbor));
    // The provider may replace the limits of the factory that it is given.
    mapper.getFactory().setStreamReadConstraints(anyLength(DEEP_LEVELS));
    return mapper;
  }

  /** mesh.max-message-size limits values. Jackson's limits would only fail at the receiver. */
  private static StreamReadConstraints anyLength(int levels) {
    return StreamReadConstraints.builder()
        .maxStringLength(Integer.MAX_VALUE)
        .maxNameLength(Integer.MAX_VALUE)
        .maxNumberLength(Integer.MAX_VALUE)
        .maxNestingDepth(levels)
        .build();
  }

  static MeshSerializer of(ActorSystem<?> system) {
    return (MeshSerializer) SerializationExtension.get(system).serializerByIdentity().apply(ID);
  }

  long maxMessageSize() {
    return maxMessageSize;
  }

  AllowedTypes types() {
    return types;
  }

  AkkaSerializers registry() {
    return registry;
  }

  @Override
  public int identifier() {
    return ID;
  }

  @Override
  public String manifest(Object value) {
    Class<?> type = typeOf(value);
    return WireNames.of(type).orElseGet(type::getTypeName);
  }

  private static Class<?> typeOf(Object value) {
    return value instanceof Enum<?> constant ? constant.getDeclaringClass() : value.getClass();
  }

  @Override
  public byte[] toBinary(Object value) {
    PayloadOutput out = PayloadOutput.inline();
    try {
      write(value, out);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return out.bytes();
  }

  @Override
  public Object fromBinary(byte[] bytes, String manifest) throws NotSerializableException {
    try {
      Class<?> type = reader(manifest).getValueType().getRawClass();
      if (!types.isBound(type)) {
        throw AllowedTypes.refusal(type);
      }
      return read(new Payload(ID, manifest, bytes), /* isShared= */ false);
    } catch (IOException | IllegalArgumentException | LinkageError e) {
      NotSerializableException refusal =
          new NotSerializableException("cannot read a " + manifest + ": " + e.getMessage());
      refusal.initCause(e);
      throw refusal;
    }
  }

  /** Writes a value, and returns its manifest. */
  String write(Object value, PayloadOutput out) throws IOException {
    ObjectMapper mapper = mapperFor(typeOf(value));
    return registry.withTransportInformation(() -> {
      mapper.writeValue(out, value);
      return manifest(value);
    });
  }

  Object read(Payload payload, boolean isShared) throws IOException {
    ObjectReader reader = reader(payload.manifest());
    try {
      return read(payload, reader, isShared);
    } catch (IOException | RuntimeException | StackOverflowError e) {
      if (!isTooDeep(e)) {
        throw e;
      }
      return readDeep(payload, reader.with(values.getFactory()), isShared);
    }
  }

  private Object read(Payload payload, ObjectReader reader, boolean isShared) throws IOException {
    return registry.withTransportInformation(() -> Attachments.read(payload, reader, isShared));
  }

  /** Returns whether a value has more levels than a limit or the stack allows. */
  static boolean isTooDeep(Throwable failure) {
    Throwable cause = Throwables.readable(failure);
    while (cause.getCause() != null) {
      cause = cause.getCause();
    }
    return cause instanceof StackOverflowError || cause instanceof StreamConstraintsException;
  }

  private Object readDeep(Payload payload, ObjectReader reader, boolean isShared)
      throws IOException {
    CompletableFuture<Object> value = new CompletableFuture<>();
    Thread.ofPlatform()
        .name("mesh-deep-value")
        .daemon()
        .stackSize(DEEP_STACK_BYTES)
        .start(() -> {
          try {
            value.complete(read(payload, reader, isShared));
          } catch (Throwable e) { // the application's deserializer may throw anything
            value.completeExceptionally(e);
          }
        });
    try {
      return value.join();
    } catch (CompletionException e) {
      throw e.getCause() instanceof IOException cause ? cause : new IOException(e.getCause());
    }
  }

  private ObjectReader reader(String manifest) {
    return readers.computeIfAbsent(
        manifest,
        name -> {
          Class<?> type = types.load(name);
          ObjectReader reader = mapperFor(type).readerFor(type);
          return AllowedTypes.isProtocol(type) ? reader : reader.with(shallow);
        });
  }

  private ObjectMapper mapperFor(Class<?> type) {
    if (!types.isAllowed(type)) {
      throw AllowedTypes.refusal(type);
    }
    return AllowedTypes.isProtocol(type) ? protocol : values;
  }
}
