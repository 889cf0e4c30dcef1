package io.rankmesh.it.upgrade;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.assignableTo;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.serialization.Serialization;
import akka.serialization.SerializationExtension;
import akka.serialization.Serializer;
import akka.serialization.Serializers;
import akka.serialization.jackson.JacksonObjectMapperProvider;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.dataformat.cbor.CBORFactory;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import io.rankmesh.MeshAdmin;
import io.rankmesh.actor.MeshSerializable;
import io.rankmesh.compute.RankException;
import io.rankmesh.internal.compute.ComputeCatalog;
import io.rankmesh.internal.compute.graph.Primitive;
import io.rankmesh.internal.downing.MeshDowning;
import io.rankmesh.internal.launch.AutoStart;
import io.rankmesh.internal.membership.MeshVersion;
import io.rankmesh.internal.protocol.StoredData;
import io.rankmesh.internal.protocol.WorldUpdate;
import io.rankmesh.internal.wire.PayloadCodec;
import io.rankmesh.internal.wire.Samples;
import io.rankmesh.internal.wire.WireNames;
import io.rankmesh.protocol.routing.Payload;
import io.rankmesh.testing.TestKits;
import io.rankmesh.topology.ProcId;
import io.rankmesh.topology.WorldId;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.ObjectStreamClass;
import java.io.Serializable;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.ZonedDateTime;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Compares the messages between nodes and the stored records with those of the {@link Baseline}.
 * CONTRIBUTING.md describes {@code -Dprotocol=renew} and {@code -Dprotocol=freeze}.
 */
class ProtocolTest {
  private static final Path LISTING = Path.of("src/test/resources/protocol.txt");

  /** The result of {@code mesh backup} with the baseline, for a mesh with a world "sleepers". */
  private static final Path BACKUP = Path.of("src/test/baseline/backup.zip");

  /** The identifier of the serializer of messages, which Akka sends with each. */
  private static final int SERIALIZER = 7370617;

  private static final JavaClasses MAIN =
      new ClassFileImporter()
          .withImportOption(new ImportOption.DoNotIncludeTests())
          .withImportOption(location -> !location.contains("-tests.jar"))
          .withImportOption(location -> !location.contains("/rankmesh/examples/"))
          .withImportOption(location -> !location.contains("/rankmesh/testkit/"))
          .importPackages("io.rankmesh");

  @AutoClose("shutdownTestKit")
  private static final ActorTestKit kit = TestKits.create();

  private static final Serialization serialization = SerializationExtension.get(kit.system());
  private static final ObjectMapper mapper =
      JacksonObjectMapperProvider.get(kit.system())
          .getOrCreate("mesh-cbor", Optional.of(new CBORFactory()));

  private static final List<Class<?>> MESSAGES = recordsOf(MeshSerializable.class);
  private static final List<Class<?>> STORED = recordsOf(StoredData.class);

  private static List<Class<?>> recordsOf(Class<?> marker) {
    return MAIN.that(assignableTo(marker)).stream()
        .filter(type -> !type.isInterface())
        .<Class<?>>map(JavaClass::reflect)
        .toList();
  }

  /** A value of an application, with each thing that the mesh writes in a way of its own. */
  record Value(
      ZonedDateTime at,
      Duration took,
      Optional<Pet> pet,
      ProcId proc,
      short[] shorts,
      long[] longs,
      float[] floats,
      double[] large,
      Payload nested)
      implements MeshSerializable {}

  sealed interface Pet {}

  record Cat(String name) implements Pet {}

  @BeforeAll
  static void updateFilesIfAsked() throws IOException {
    String action = System.getProperty("protocol", "");
    Set<String> now = listing();
    if (action.equals("freeze")) {
      Baseline old = Baseline.read();
      if (old.listing().contains("PROTOCOL " + version().protocol())) {
        assertCompatible(old);
        assertSameFormat(old);
      }
      SortedMap<String, byte[]> samples = samples();
      samples.putAll(applicationSamples());
      new Baseline(now, samples).write();
    }
    if (!action.isEmpty()) {
      Files.write(LISTING, now);
    }
  }

  @Test
  @DisplayName("SY-15: each change since the baseline is one that both versions can read")
  void worksWithTheBaseline() throws IOException {
    assertCompatible(Baseline.read());
  }

  private static void assertCompatible(Baseline baseline) {
    List<String> violations = new Compatibility(baseline.listing()).violations(listing());

    assertThat(violations)
        .withFailMessage(
            "These changes would break a rolling update or a rollback. See \"Changing the"
                + " protocol\" in CONTRIBUTING.md. Each begins with the @JsonTypeName of its type.%n%n%s",
            String.join("\n", violations))
        .isEmpty();
  }

  @Test
  void theFileListsTheProtocol() throws IOException {
    Set<String> before = new TreeSet<>(Files.readAllLines(LISTING));
    Set<String> now = listing();

    assertThat(
            Stream.concat(
                before.stream().filter(line -> !now.contains(line)).map("- "::concat),
                now.stream().filter(line -> !before.contains(line)).map("+ "::concat)))
        .as(
            """
            The protocol has changed as below. Run this command, and commit protocol.txt:

            mvn test -pl integration-tests -am -Dtest=ProtocolTest -Dsurefire.failIfNoSpecifiedTests=false -Dprotocol=renew
            """)
        .isEmpty();
  }

  @Test
  void eachMessageIsFoundByItsName() {
    assertThat(
            WireNames.messages(kit.system().settings().config(), getClass().getClassLoader())
                .values())
        .as("the messages that a node can read; add a missing class to its module's MessageCatalog")
        .containsAll(MESSAGES);
  }

  @Test
  @DisplayName("SY-15: no message and no stored record is known by the name of its class")
  void noClassIsNamed() {
    samples()
        .forEach((name, bytes) ->
            assertThat(new String(bytes, ISO_8859_1)).as(name).doesNotContain("io.rankmesh"));
  }

  @Test
  @DisplayName("SY-15: the baseline's bytes are read, and are written again with all that they had")
  void readsAndWritesTheBytesOfTheBaseline() throws IOException {
    Baseline baseline = Baseline.read();
    assumeTrue(
        new Compatibility(baseline.listing()).violations(listing()).isEmpty(),
        "worksWithTheBaseline fails, and has the remedy");

    assertSameFormat(baseline);
  }

  private static void assertSameFormat(Baseline baseline) {
    Map<String, byte[]> application = applicationSamples();
    assertThat(baseline.samples().keySet()).containsAll(application.keySet());
    baseline
        .samples()
        .forEach((sample, bytes) -> {
          boolean isSame =
              application.containsKey(sample)
                  ? Arrays.equals(application.get(sample), bytes)
                  : survivesRewriting(sample.split("/")[0], bytes);
          assertThat(isSame)
              .withFailMessage(
                  "The format of the sample %s has changed, which older nodes may misread. Keep writing the old one.",
                  sample)
              .isTrue();
        });
  }

  /**
   * Returns whether a sample loses nothing when it is read and written. The baseline can decompress
   * stored records, but not messages.
   */
  private static boolean survivesRewriting(String name, byte[] old) {
    Optional<Class<?>> stored = STORED.stream().filter(type -> nameOf(type).equals(name)).findAny();
    byte[] now =
        write(
            stored.isPresent()
                ? serialization.deserialize(old, stored.get()).get()
                : serialization.deserialize(old, SERIALIZER, name).get());
    return (stored.isPresent() || !isCompressed(now)) && includes(tree(now), tree(old));
  }

  @Test
  @DisplayName("SY-15: the files of a store that the baseline has written are read")
  void restoresABackupOfTheBaseline(@TempDir Path directory) {
    assertThat(MeshAdmin.restore(BACKUP, directory.resolve("store"), 1).worlds())
        .containsExactly(new WorldId("sleepers"));
  }

  private static MeshVersion version() {
    return MeshVersion.of(kit.system().settings().config());
  }

  private static String nameOf(Class<?> type) {
    return WireNames.of(type).orElseThrow();
  }

  private static Set<String> listing() {
    ProtocolListing listing = new ProtocolListing(mapper);
    MESSAGES.forEach(type -> listing.add(type, "message"));
    STORED.forEach(type -> listing.add(type, "stored"));
    listing.describe(mapper.constructType(WorldUpdate.class)); // a subscriber must read each one
    Set<String> lines = new TreeSet<>(listing.lines());
    lines.add("PROTOCOL " + version().protocol());
    lines.add("REVISION " + version().revision());
    lines.add("ORDER " + Arrays.toString(Primitive.values()));
    // Akka compares this name when a node joins.
    lines.add("CLASS " + MeshDowning.class.getName());
    // A proc whose shipped jar contains another version would load both classes of a renamed pair.
    lines.add("CLASS " + AutoStart.class.getName());
    lines.add("CLASS " + ComputeCatalog.class.getName());
    javaSerialized().forEach(type -> lines.add("CLASS " + withFields(type)));
    return lines;
  }

  /** Returns the mesh's own classes in the functions and checkpoints of jobs. */
  private static Stream<Class<?>> javaSerialized() {
    return MAIN.that(assignableTo(Serializable.class)).stream()
        .filter(type -> type.getPackageName().contains(".compute"))
        .filter(type -> !type.isEnum())
        .filter(type ->
            !type.isAssignableTo(Throwable.class) || type.isEquivalentTo(RankException.class))
        .map(JavaClass::reflect);
  }

  private static String withFields(Class<?> type) {
    if (type.isInterface() || type == RankException.class) {
      return type.getName();
    }
    ObjectStreamClass form = ObjectStreamClass.lookup(type);
    return Arrays.stream(form.getFields())
        .map(field -> field.getType().getSimpleName() + " " + field.getName())
        .collect(
            Collectors.joining(
                ", ", type.getName() + "(", ") version " + form.getSerialVersionUID()));
  }

  /** Returns the bytes of a {@link Value}, and of each of its attachments. */
  private static Map<String, byte[]> applicationSamples() {
    PayloadCodec codec = new PayloadCodec(kit.system());
    double[] large = new double[10_000];
    large[1] = 0.5;
    Payload payload =
        codec.encode(
            new Value(
                ZonedDateTime.parse("2026-02-03T04:05:06.7+01:00[Europe/Paris]"),
                Duration.ofMillis(1500),
                Optional.of(new Cat("Tom")),
                ProcId.parse("train[3]"),
                new short[] {1, -2},
                new long[] {1, -2},
                new float[] {1, -2.5f},
                large,
                codec.encode(new int[1000])));
    Map<String, byte[]> parts = new TreeMap<>(Map.of("application/value", payload.bytes()));
    payload.attachments().forEach(bytes -> parts.put("application/" + parts.size(), bytes));
    return parts;
  }

  private static SortedMap<String, byte[]> samples() {
    Samples samples = new Samples(kit.system().deadLetters());
    SortedMap<String, byte[]> all = new TreeMap<>();
    for (Class<?> type : Stream.concat(MESSAGES.stream(), STORED.stream()).toList()) {
      List<Object> values = samples.of(type);
      for (int i = 0; i < values.size(); i++) {
        all.put(nameOf(type) + "/" + i, write(values.get(i)));
      }
    }
    return all;
  }

  private static byte[] write(Object value) {
    Serializer serializer = serialization.findSerializerFor(value);
    if (value instanceof MeshSerializable) {
      assertThat(serializer.identifier())
          .as("the identifier by which older nodes find the serializer of %s. Keep it", value)
          .isEqualTo(SERIALIZER);
      assertThat(Serializers.manifestFor(serializer, value)).isEqualTo(nameOf(value.getClass()));
    }
    return serialization.serialize(value).get();
  }

  private static boolean isCompressed(byte[] bytes) {
    return bytes[0] == (byte) GZIPInputStream.GZIP_MAGIC;
  }

  private static JsonNode tree(byte[] bytes) {
    try {
      return isCompressed(bytes)
          ? mapper.readTree(new GZIPInputStream(new ByteArrayInputStream(bytes)))
          : mapper.readTree(bytes);
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }

  /**
   * Returns whether a tree has all that an older one has. It may have further properties, the
   * elements of sets in another order, and references to other actors.
   */
  private static boolean includes(JsonNode tree, JsonNode old) {
    if (old.isObject()) {
      return tree.isObject()
          && old.properties().stream()
              .allMatch(entry -> includes(tree.path(entry.getKey()), entry.getValue()));
    } else if (old.isArray()) {
      return tree.isArray()
          && tree.size() == old.size()
          && old.valueStream()
              .allMatch(element -> tree.valueStream().anyMatch(each -> includes(each, element)));
    }
    return tree.equals(old) || (isReference(tree) && isReference(old));
  }

  private static boolean isReference(JsonNode value) {
    return value.asText().endsWith("/deadLetters");
  }
}
