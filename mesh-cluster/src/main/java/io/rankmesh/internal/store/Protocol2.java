package io.rankmesh.internal.store;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.dataformat.cbor.databind.CBORMapper;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.Locale;
import java.util.Map;
import java.util.zip.GZIPInputStream;

/**
 * Converts a stored value of protocol 2 to protocol 3. It uses none of the records' classes, so it
 * stays valid when they change. The two protocols differ in two things:
 *
 * <ul>
 *   <li>The variant of a sealed type was {@code "type": "SystemEnding"}, and is {@code "@type":
 *       "record.system-ending"}.
 *   <li>The record of a created world had no {@code absences}.
 * </ul>
 */
final class Protocol2 {
  static final int NUMBER = 2;

  /**
   * The prefix of the variants' names for each property that has a sealed type. Only these
   * properties are converted, because a label or a variable of the user may be called "type" too.
   */
  private static final Map<String, String> PREFIXES =
      Map.ofEntries(
          Map.entry(".worlds", "record"),
          Map.entry("worlds.status", "world-status"),
          Map.entry("request.environment", "environment"),
          Map.entry("request.recovery", "recovery"),
          Map.entry("environment.ready", "environment.ready"),
          Map.entry("changes.change", "change"),
          Map.entry("changes.outcome", "change.progress"),
          Map.entry("assignment.exit", "health"),
          Map.entry("first.health", "health"),
          Map.entry("exit.outcome", "exit"),
          Map.entry("evictedFor.others", "world-cause"));

  private Protocol2() {}

  /** Returns the value, which may be compressed, as protocol 3 writes it. */
  static byte[] migrate(byte[] value) throws IOException {
    CBORMapper cbor = new CBORMapper();
    try (InputStream in = decompressed(value)) {
      JsonNode tree = cbor.readTree(in);
      migrate(tree, "", "");
      return cbor.writeValueAsBytes(tree);
    }
  }

  private static InputStream decompressed(byte[] value) throws IOException {
    InputStream in = new ByteArrayInputStream(value);
    boolean isCompressed = value.length > 0 && value[0] == (byte) GZIPInputStream.GZIP_MAGIC;
    return isCompressed ? new GZIPInputStream(in) : in;
  }

  /** Converts the value of a {@code property}, whose record is in the property {@code parent}. */
  private static void migrate(JsonNode node, String parent, String property) {
    if (node instanceof ObjectNode record) {
      record.properties().forEach(child -> migrate(child.getValue(), property, child.getKey()));
      String prefix = PREFIXES.get(parent + "." + property);
      if (prefix != null && record.has("type")) {
        String variant = record.remove("type").asText().replaceAll("(?<=.)(?=[A-Z])", "-");
        String name = prefix + "." + variant.toLowerCase(Locale.ROOT);
        record.put("@type", name);
        if (name.equals("record.created")) {
          record.putIfAbsent("absences", record.arrayNode());
        }
      }
    } else {
      node.forEach(element -> migrate(element, parent, property));
    }
  }
}
