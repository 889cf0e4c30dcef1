package io.rankmesh.values;

import static java.nio.charset.StandardCharsets.UTF_8;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Props;
import akka.actor.typed.javadsl.Behaviors;
import akka.serialization.SerializerWithStringManifest;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.ser.std.NullSerializer;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.rankmesh.internal.wire.PayloadCodec;
import io.rankmesh.testing.TestKits;
import io.rankmesh.topology.Labels;
import java.io.IOException;
import java.util.Stack;

/** An application with its own serializers and Jackson modules, shared by all tests. */
public final class Application {
  static final int LIMIT = 4 << 20;
  static final int OWN_SERIALIZER = 4711;

  private static final String SETTINGS =
      """
      mesh.max-message-size = %sB
      akka {
        loglevel = off
        daemonic = on
        actor.serializers.own = "io.rankmesh.values.Application$OwnSerializer"
        actor.serialization-bindings {
          "io.rankmesh.values.Application$Ticket" = own
          "java.util.Stack" = own
        }
        serialization.jackson.jackson-modules += "io.rankmesh.values.Application$MoneyModule"
      }
      """
          .formatted(LIMIT);

  public static final ActorSystem<Object> SYSTEM = start();
  static final PayloadCodec CODEC = new PayloadCodec(SYSTEM);

  private static final ActorRef<Object> SOMEONE =
      SYSTEM.systemActorOf(Behaviors.ignore(), "someone", Props.empty());

  private Application() {}

  private static ActorSystem<Object> start() {
    Config settings =
        ConfigFactory.parseString(SETTINGS)
            .withFallback(ConfigFactory.defaultReference())
            .resolve();
    return ActorSystem.create(Behaviors.ignore(), "application", TestKits.patient(settings));
  }

  static <T> ActorRef<T> someone() {
    return SOMEONE.narrow();
  }

  /** Returns the value as a receiver gets it. */
  @SuppressWarnings("unchecked")
  static <T> T sent(T value) {
    return (T) CODEC.decode(CODEC.encode(value), Object.class);
  }

  /** Has its own Akka serializer. */
  record Ticket(String text) {
    static final Ticket WITHOUT_MANIFEST = new Ticket("no manifest");
  }

  /** Writes tickets, and stacks of one string. */
  public static final class OwnSerializer extends SerializerWithStringManifest {
    @Override
    public int identifier() {
      return OWN_SERIALIZER;
    }

    @Override
    public String manifest(Object value) {
      if (value.equals(Ticket.WITHOUT_MANIFEST)) {
        return null;
      }
      return value instanceof Ticket ? "ticket$" : "stack";
    }

    @Override
    public byte[] toBinary(Object value) {
      Object text = value instanceof Ticket ticket ? ticket.text() : ((Stack<?>) value).peek();
      return text.toString().getBytes(UTF_8);
    }

    @Override
    public Object fromBinary(byte[] bytes, String manifest) {
      String text = new String(bytes, UTF_8);
      Stack<String> stack = new Stack<>();
      stack.push(text);
      return manifest.equals("stack") ? stack : new Ticket(text);
    }
  }

  /** A class of a library, which Jackson can create only with the {@link MoneyModule}. */
  static final class Money {
    final long cents;

    Money(long euros, long cents) {
      this.cents = 100 * euros + cents;
    }
  }

  /** Also changes the form of a type that the protocol uses. */
  public static final class MoneyModule extends SimpleModule {
    private static final long serialVersionUID = 1L;

    public MoneyModule() {
      addSerializer(Labels.class, NullSerializer.instance);
      addSerializer(
          Money.class,
          new JsonSerializer<Money>() {
            @Override
            public void serialize(Money money, JsonGenerator out, SerializerProvider provider)
                throws IOException {
              out.writeNumber(money.cents);
            }
          });
      addDeserializer(
          Money.class,
          new JsonDeserializer<Money>() {
            @Override
            public Money deserialize(JsonParser in, DeserializationContext context)
                throws IOException {
              return new Money(0, in.getLongValue());
            }
          });
    }
  }
}
