package io.rankmesh.protocol.wire;

import akka.actor.ExtendedActorSystem;
import akka.actor.typed.ActorSystem;
import akka.serialization.SerializationExtension;
import akka.serialization.SerializerWithStringManifest;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.ObjectReader;
import io.rankmesh.protocol.routing.Payload;
import io.rankmesh.protocol.settings.Settings;
import java.io.IOException;
import java.io.NotSerializableException;
import java.io.UncheckedIOException;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The serializer {@code mesh-cbor}. It writes the mesh's own messages with a fixed set of Jackson
 * modules, and all other values in the {@link ValueFormat}. The manifest is the name of the type.
 *
 * <p>Akka calls it for the classes that are bound to it, and gets one array. The {@link
 * PayloadCodec} also calls it for standard types, and gets attachments.
 */
public final class MeshSerializer extends SerializerWithStringManifest {
  static {
    MeshJacksonModule.checkJacksonVersion();
  }

  /** Part of the wire format. */
  static final int ID = 7370617;

  /** The longest array that all JVMs can allocate is a little below 2 GiB. */
  private static final long LARGEST_LIMIT = 2047L << 20;

  private final long maxMessageSize;
  private final AkkaSerializers registry;
  private final AllowedTypes types;

  private final ObjectMapper protocol;
  private final ValueFormat values;
  private final Map<String, Reader> readers = new ConcurrentHashMap<>();

  /** Reads the payloads that have one manifest. */
  private interface Reader {
    Object read(Payload payload) throws IOException;
  }

  public MeshSerializer(ExtendedActorSystem system) {
    this.maxMessageSize =
        Settings.at(system.settings().config(), "mesh")
            .bytes("max-message-size", 1024, LARGEST_LIMIT);
    this.registry = new AkkaSerializers(system);
    this.types = new AllowedTypes(registry, system.dynamicAccess().classLoader());
    Mappers mappers = new Mappers(system, types);
    this.protocol = mappers.protocol();
    this.values = new ValueFormat(mappers.values(), types, registry);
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
    return AllowedTypes.isProtocol(value.getClass())
        ? value.getClass().getName()
        : values.nameOf(value);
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
      types.requireBound(manifest);
      return read(new Payload(ID, manifest, bytes));
    } catch (IOException | IllegalArgumentException e) {
      NotSerializableException refusal =
          new NotSerializableException("cannot read a " + manifest + ": " + e.getMessage());
      refusal.initCause(e);
      throw refusal;
    }
  }

  /** Writes a value, and returns its manifest. */
  String write(Object value, PayloadOutput out) throws IOException {
    return registry.withTransportInformation(
        () -> {
          if (AllowedTypes.isProtocol(value.getClass())) {
            protocol.writeValue(out, value);
          } else {
            values.write(value, out);
          }
          return manifest(value);
        });
  }

  Object read(Payload payload) throws IOException {
    Reader reader = readers.computeIfAbsent(payload.manifest(), this::reader);
    return registry.withTransportInformation(() -> reader.read(payload));
  }

  private Reader reader(String manifest) {
    Class<?> type = types.load(manifest);
    if (!AllowedTypes.isProtocol(type)) {
      return values::read;
    }
    ObjectReader reader = protocol.readerFor(type);
    return payload ->
        Attachments.offer(payload, reader, attached -> attached.readValue(payload.bytes()));
  }
}
