package io.rankmesh.internal.wire;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.deser.std.DelegatingDeserializer;
import java.io.IOException;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * A record that is sent in place of a value that Jackson's own form would change. It is written
 * inside an array, which a version without that record refuses instead of misreading it.
 */
interface Surrogate {
  /** The surrogate for each declared type. */
  Map<Class<?>, Class<? extends Surrogate>> TYPES =
      Map.of(
          ByteBuffer.class,
          OfBuffer.class,
          Pattern.class,
          OfPattern.class,
          InetAddress.class,
          OfAddress.class,
          InetSocketAddress.class,
          OfSocketAddress.class);

  Object original() throws IOException;

  /** A buffer, with its bytes up to the limit. */
  record OfBuffer(boolean isLittleEndian, int position, byte[] bytes) implements Surrogate {
    @Override
    public Object original() {
      return ByteBuffer.wrap(bytes)
          .position(position)
          .order(isLittleEndian ? ByteOrder.LITTLE_ENDIAN : ByteOrder.BIG_ENDIAN);
    }
  }

  record OfPattern(String text, int flags) implements Surrogate {
    private static final Pattern LATE_FLAGS = Pattern.compile("(?s).\\(\\?[a-zA-Z-]+\\)");

    @Override
    public Object original() {
      return Pattern.compile(text, flags);
    }
  }

  /** An address with a name, of which Jackson would send only the name. */
  record OfAddress(String name, byte[] address) implements Surrogate {
    @Override
    public Object original() throws IOException {
      return InetAddress.getByAddress(name, address);
    }
  }

  /** A resolved address with a port, which Jackson would send as text, and not resolve again. */
  record OfSocketAddress(InetAddress address, int port) implements Surrogate {
    @Override
    public Object original() {
      return new InetSocketAddress(address, port);
    }
  }

  /** Returns the surrogate of a value, or empty if Jackson's form keeps it as it is. */
  private static Optional<Surrogate> of(Object value, JsonGenerator out) throws IOException {
    return switch (value) {
      case ByteBuffer buffer
          when buffer.position() > 0 || buffer.order() != ByteOrder.BIG_ENDIAN -> {
        byte[] bytes = new byte[buffer.limit()];
        buffer.get(0, bytes);
        yield Optional.of(
            new OfBuffer(buffer.order() != ByteOrder.BIG_ENDIAN, buffer.position(), bytes));
      }
      case Pattern pattern -> ofPattern(pattern, out);
      case Inet6Address address when address.getHostAddress().contains("%") ->
          throw Guard.refusal(
              out,
              "the scope of a java.net.Inet6Address names an interface of this machine; send its text");
      // Unlike getHostName, toString does not look up a missing name.
      case InetAddress address when !address.toString().startsWith("/") ->
          Optional.of(new OfAddress(address.getHostName(), address.getAddress()));
      case InetSocketAddress socket when !socket.isUnresolved() ->
          Optional.of(new OfSocketAddress(socket.getAddress(), socket.getPort()));
      default -> Optional.empty();
    };
  }

  private static Optional<Surrogate> ofPattern(Pattern pattern, JsonGenerator out)
      throws IOException {
    String text = pattern.pattern();
    // flags() returns those at the end of the pattern, so it tells nothing about an earlier part.
    if (OfPattern.LATE_FLAGS.matcher(text).find()) {
      throw Guard.refusal(
          out,
          "a java.util.regex.Pattern that changes its flags after its start hides the first ones; use a group such as (?i:text)");
    }
    int ofText = text.startsWith("(?") ? Pattern.compile(text).flags() : 0;
    // Jackson reads an empty text as null.
    return pattern.flags() == ofText && !text.isEmpty()
        ? Optional.empty()
        : Optional.of(new OfPattern(text, pattern.flags()));
  }

  /** Returns a serializer that writes a surrogate where one is needed, and else uses Jackson's. */
  static JsonSerializer<Object> writer(JsonSerializer<Object> jacksons) {
    return new JsonSerializer<>() {
      @Override
      public void serialize(Object value, JsonGenerator out, SerializerProvider provider)
          throws IOException {
        Optional<Surrogate> surrogate = of(value, out);
        if (surrogate.isEmpty()) {
          jacksons.serialize(value, out, provider);
          return;
        }
        out.writeStartArray();
        provider.defaultSerializeValue(surrogate.get(), out);
        out.writeEndArray();
      }
    };
  }

  /** Reads a surrogate, or else Jackson's form. */
  final class Reader extends DelegatingDeserializer {
    private static final long serialVersionUID = 1L;

    private final Class<? extends Surrogate> type;

    Reader(JsonDeserializer<?> jacksons, Class<? extends Surrogate> type) {
      super(jacksons);
      this.type = type;
    }

    @Override
    protected JsonDeserializer<?> newDelegatingInstance(JsonDeserializer<?> jacksons) {
      return new Reader(jacksons, type);
    }

    @Override
    public Object deserialize(JsonParser in, DeserializationContext context) throws IOException {
      if (!in.hasToken(JsonToken.START_ARRAY)) {
        return super.deserialize(in, context);
      }
      in.nextToken();
      Surrogate surrogate = context.readValue(in, type);
      if (in.nextToken() != JsonToken.END_ARRAY) {
        return context.reportInputMismatch(this, "malformed %s", handledType().getName());
      }
      return surrogate.original();
    }
  }
}
