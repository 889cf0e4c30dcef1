package io.rankmesh.internal.store;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.serialization.SerializationExtension;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.dataformat.cbor.databind.CBORMapper;
import io.rankmesh.MeshAdmin;
import io.rankmesh.admin.CodeJar;
import io.rankmesh.internal.code.ContentStore;
import io.rankmesh.internal.membership.MeshVersion;
import io.rankmesh.internal.protocol.StoredData;
import io.rankmesh.internal.protocol.WorldRecord;
import io.rankmesh.testing.TestKits;
import io.rankmesh.topology.WorldId;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Opens the stores and backups that earlier builds have written. Their README describes them. */
class FrozenStoresTest {
  private static final Path FROZEN = Path.of("src/test/frozen");
  private static final int HEADER_BYTES = 20;
  private static final int PROTOCOL_OFFSET = 8;
  private static final CBORMapper CBOR = new CBORMapper();

  @AutoClose("shutdownTestKit")
  private static final ActorTestKit KIT = TestKits.create();

  private static final MeshVersion VERSION = MeshVersion.of(KIT.system().settings().config());

  @TempDir private Path directory;

  /** Includes the current protocol, so that raising it fails until it has samples. */
  static IntStream protocols() {
    return IntStream.rangeClosed(2, VERSION.protocol());
  }

  @ParameterizedTest
  @MethodSource("protocols")
  @DisplayName("SY-15: a store of each protocol opens with all that its files contain")
  void opensAStore(int protocol) throws IOException {
    Path store = unpack(protocol, "store.zip");

    List<StoredData> opened = open(store);

    assertThat(opened).hasSameSizeAs(DiskStore.FILES);
    for (StoredData data : opened) {
      assertKeepsAllOf(store.resolve(DiskStore.fileOf(data)), data);
    }
  }

  @ParameterizedTest
  @MethodSource("protocols")
  @DisplayName("SY-15: each variant of each stored record of each protocol is read as that variant")
  void readsEachVariant(int protocol) throws IOException {
    Path file = Files.copy(sample(protocol, "variants.bin"), directory.resolve("mesh-worlds-0"));

    assertKeepsAllOf(file, open(directory).getFirst());
  }

  @ParameterizedTest
  @MethodSource("protocols")
  @DisplayName("SY-15: a backup and a store of each protocol are restored with their code")
  void restores(int protocol) throws IOException {
    for (Path source : List.of(sample(protocol, "backup.zip"), unpack(protocol, "store.zip"))) {
      Path store = directory.resolve("from-" + source.getFileName());

      MeshAdmin.Restored restored = Backups.restore(source, store, /* nodes= */ 1);

      assertThat(restored.worlds())
          .map(WorldId::name)
          .contains("coded", "index", "program", "stubborn");
      assertThat(restored.worlds()).map(WorldId::name).doesNotContain("gone", "owned");
      List<WorldRecord> worlds =
          DiskStore.buckets(open(store)).stream().flatMap(it -> it.worlds().stream()).toList();
      assertThat(Backups.code(worlds)).map(CodeJar::name).contains("app.jar", "model.txt");
      for (CodeJar jar : Backups.code(worlds)) {
        assertThat(ContentStore.findIn(StoreSettings.code(store), jar)).isPresent();
      }
    }
  }

  @Test
  @DisplayName("SY-15: the first write migrates the whole store, and no crash in it loses anything")
  void survivesACrashAtEachFileOfAMigration() throws IOException {
    Path store = unpack(2, "store.zip");
    Map<String, String> old = contents(store);
    List<StoredData> expected = open(store);
    assertThat(contents(store)).as("a node that has not joined").isEqualTo(old);

    for (int migrated = 1; migrated <= DiskStore.FILES.size(); migrated++) {
      try (var files = StoreDirectory.open(store, DiskStore.FILES, VERSION, crashAfterOneFile())) {
        assertThatThrownBy(files::flush).hasMessage("crash");
      }
      assertThat(open(store)).containsExactlyInAnyOrderElementsOf(expected);
    }

    for (String name : DiskStore.FILES) {
      assertThat(ByteBuffer.wrap(Files.readAllBytes(store.resolve(name))).getInt(PROTOCOL_OFFSET))
          .isEqualTo(VERSION.protocol());
    }
  }

  private static StoreDirectory.Disk crashAfterOneFile() {
    AtomicInteger begun = new AtomicInteger();
    return new StoreDirectory.Disk() {
      @Override
      public void replace(Path target, ByteBuffer all) throws IOException {
        if (begun.incrementAndGet() > 1) {
          Files.writeString(target.resolveSibling(target.getFileName() + ".tmp"), "half");
          throw new IOException("crash");
        }
        Files.write(target, all.array());
      }

      @Override
      public void force(Path directory) throws IOException {
        throw new IOException("crash");
      }
    };
  }

  @ParameterizedTest
  @CsvSource({"mesh-term, mesh-term", "mesh-worlds-0, renamed", "complete, renamed"})
  @DisplayName("SY-7: a store of a later protocol is refused as that, whatever its files are")
  void refusesALaterProtocol(String missing, String newer) throws IOException {
    Path store = unpack(VERSION.protocol(), "store.zip");
    byte[] file = Files.readAllBytes(store.resolve("mesh-term"));
    ByteBuffer.wrap(file).putInt(PROTOCOL_OFFSET, VERSION.protocol() + 1);
    Files.delete(store.resolve(missing));
    Files.write(store.resolve(newer), file);
    Files.writeString(store.resolve("unfinished.tmp"), "needed by the later version");

    assertRefusedAsNewer(store, "protocol " + (VERSION.protocol() + 1));
  }

  @ParameterizedTest
  @CsvSource({"@type, record.of-the-future", "lifecycle, OF_THE_FUTURE"})
  @DisplayName("SY-7: a store with a later record or constant is refused as that")
  void refusesALaterVariant(String property, String variant) throws IOException {
    Path store = unpack(VERSION.protocol(), "store.zip");
    JsonNode bucket = tree(valueOf(sample(VERSION.protocol(), "variants.bin")));
    ((ObjectNode) bucket.findParent(property)).put(property, variant);
    try (StoreDirectory files = StoreDirectory.open(store, DiskStore.FILES, VERSION)) {
      files.put("mesh-worlds-0", CBOR.writeValueAsBytes(bucket));
      files.flush();
    }

    assertRefusedAsNewer(store, variant);
  }

  private void assertRefusedAsNewer(Path store, String evidence) throws IOException {
    Map<String, String> before = contents(store);
    Path restored = directory.resolve("restored");

    assertThatThrownBy(() -> open(store)).hasMessageContainingAll("newer version", evidence);
    assertThatThrownBy(() -> Backups.restore(store, restored, /* nodes= */ 1))
        .hasMessageContainingAll("newer version", evidence);
    assertThat(contents(store)).isEqualTo(before);
    assertThat(restored).doesNotExist();
  }

  private static List<StoredData> open(Path store) {
    try (StoreDirectory files = StoreDirectory.open(store, DiskStore.FILES, VERSION)) {
      return DiskStore.load(KIT.system(), store, files.values());
    }
  }

  private static void assertKeepsAllOf(Path file, StoredData read) throws IOException {
    byte[] written = SerializationExtension.get(KIT.system()).serialize(read).get();
    assertIncludes(tree(written), tree(valueOf(file)), file.getFileName().toString());
  }

  /** Accepts further properties, and "record.system-ending" for protocol 2's "SystemEnding". */
  private static void assertIncludes(JsonNode now, JsonNode old, String path) {
    if (old.isObject()) {
      for (Map.Entry<String, JsonNode> property : old.properties()) {
        String name = property.getKey();
        if (name.equals("type") && now.has("@type")) {
          assertThat(now.get("@type").asText().replace("-", ""))
              .as(path)
              .endsWith("." + property.getValue().asText().toLowerCase(Locale.ROOT));
        } else {
          assertIncludes(now.path(name), property.getValue(), path + "/" + name);
        }
      }
    } else if (old.isArray()) {
      assertThat(now.size()).as(path).isEqualTo(old.size());
      for (int i = 0; i < old.size(); i++) {
        assertIncludes(now.get(i), old.get(i), path + "/" + i);
      }
    } else {
      assertThat((Object) now).as(path).isEqualTo(old);
    }
  }

  private static byte[] valueOf(Path file) throws IOException {
    byte[] all = Files.readAllBytes(file);
    return Arrays.copyOfRange(all, HEADER_BYTES, all.length);
  }

  private static JsonNode tree(byte[] value) throws IOException {
    return value[0] == (byte) GZIPInputStream.GZIP_MAGIC
        ? CBOR.readTree(new GZIPInputStream(new ByteArrayInputStream(value)))
        : CBOR.readTree(value);
  }

  private static Path sample(int protocol, String name) {
    return FROZEN.resolve("protocol-" + protocol).resolve(name);
  }

  private Path unpack(int protocol, String archive) throws IOException {
    Path store = directory.resolve("store");
    try (FileSystem zip = FileSystems.newFileSystem(sample(protocol, archive));
        Stream<Path> files = Files.walk(zip.getPath("/"))) {
      for (Path file : files.toList()) {
        Files.copy(file, Path.of(store + file.toString()));
      }
    }
    return store;
  }

  private static Map<String, String> contents(Path store) throws IOException {
    Map<String, String> contents = new TreeMap<>();
    try (Stream<Path> files = Files.walk(store)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        contents.put(store.relativize(file).toString(), Files.readString(file, ISO_8859_1));
      }
    }
    return contents;
  }
}
