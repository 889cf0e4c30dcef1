package io.rankmesh.protocol.wire;

import akka.actor.ExtendedActorSystem;
import akka.serialization.jackson.JacksonObjectMapperProvider;
import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.databind.Module;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.cfg.CoercionAction;
import com.fasterxml.jackson.databind.cfg.CoercionInputShape;
import com.fasterxml.jackson.databind.deser.std.UntypedObjectDeserializer;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.ser.std.StdScalarSerializer;
import com.fasterxml.jackson.dataformat.cbor.CBORFactory;
import java.io.IOException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.ServiceConfigurationError;
import java.util.ServiceLoader;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates the Jackson mappers from their sections of reference.conf. Those for user values also get
 * the modules on the class path.
 */
final class Mappers {
  private static final Logger LOG = LoggerFactory.getLogger(Mappers.class);

  /** mesh.max-message-size limits values. Jackson's limits would only fail at the receiver. */
  private static final StreamReadConstraints ANY_LENGTH =
      StreamReadConstraints.builder()
          .maxStringLength(Integer.MAX_VALUE)
          .maxNameLength(Integer.MAX_VALUE)
          .maxNumberLength(Integer.MAX_VALUE)
          .build();

  /** Ends the search if ServiceLoader fails without advancing, as it may for an unreadable jar. */
  private static final int MAX_FAILED_MODULES = 100;

  private final JacksonObjectMapperProvider provider;
  private final AllowedTypes types;
  private final List<Module> modules;

  Mappers(ExtendedActorSystem system, AllowedTypes types) {
    this.provider = JacksonObjectMapperProvider.get(system);
    this.types = types;
    this.modules = findModules(system.dynamicAccess().classLoader());
  }

  /** Returns the mapper for the mesh's own messages. */
  ObjectMapper protocol() {
    return provider.getOrCreate("mesh-cbor", cbor());
  }

  /** Creates a mapper for user values. */
  ObjectMapper values() {
    ObjectMapper mapper = forUsers(provider.create("mesh-values", cbor()));
    // Jackson writes Scala's BigInt and BigDecimal as text, and reads them as these classes.
    for (Class<?> number : List.of(BigInteger.class, BigDecimal.class)) {
      mapper
          .coercionConfigFor(number)
          .setCoercion(CoercionInputShape.String, CoercionAction.TryConvert);
    }
    for (Class<Character> type : List.of(char.class, Character.class)) {
      mapper
          .coercionConfigFor(type)
          .setCoercion(CoercionInputShape.Integer, CoercionAction.TryConvert);
    }
    return mapper.registerModule(
        new SimpleModule("rankmesh-chars")
            .addSerializer(char.class, new CharSerializer())
            .addSerializer(Character.class, new CharSerializer()));
  }

  /** Writes a char as a number, because a surrogate is not valid text. */
  private static final class CharSerializer extends StdScalarSerializer<Character> {
    private static final long serialVersionUID = 1L;

    CharSerializer() {
      super(Character.class);
    }

    @Override
    public void serialize(Character value, JsonGenerator out, SerializerProvider provider)
        throws IOException {
      out.writeNumber((int) value);
    }
  }

  private static Optional<JsonFactory> cbor() {
    return Optional.of(new CBORFactory().setStreamReadConstraints(ANY_LENGTH));
  }

  private ObjectMapper forUsers(ObjectMapper mapper) {
    boolean hasKotlinModule = modules.stream().anyMatch(KotlinSupport::isOfJacksonsModule);
    // Scala's module would give Java programs Scala collections for values without a declared type.
    Module untyped =
        new SimpleModule().addDeserializer(Object.class, new UntypedObjectDeserializer(null, null));
    return mapper
        .registerModules(modules)
        .registerModules(untyped, new KotlinSupport(hasKotlinModule), new ClassNameModule(types));
  }

  /** Returns the usable modules, in an order that does not depend on that of the class path. */
  private static List<Module> findModules(ClassLoader loader) {
    List<Module> modules = new ArrayList<>();
    Iterator<Module> found = ServiceLoader.load(Module.class, loader).iterator();
    for (int failures = 0; failures < MAX_FAILED_MODULES; ) {
      String name = "on the class path";
      try {
        if (!found.hasNext()) {
          break;
        }
        Module module = found.next();
        name = module.getClass().getName();
        new ObjectMapper().registerModule(module); // A failure leaves a mapper half changed.
        modules.add(module);
      } catch (ServiceConfigurationError | LinkageError | RuntimeException e) {
        failures++;
        LOG.warn(
            "A Jackson module ({}) is not used for messages: {}{}; use its version for Jackson {},"
                + " or remove it",
            name,
            e,
            e.getCause() == null ? "" : ", caused by " + e.getCause(),
            new ObjectMapper().version());
      }
    }
    modules.sort(Comparator.comparing(module -> module.getClass().getName()));
    return modules;
  }
}
