package io.rankmesh.internal.store;

import static java.util.Objects.requireNonNull;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Behaviors;
import akka.serialization.SerializationExtension;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.rankmesh.MeshAdmin;
import io.rankmesh.MeshAdmin.Restored;
import io.rankmesh.MeshException;
import io.rankmesh.admin.CodeJar;
import io.rankmesh.internal.code.ContentStore;
import io.rankmesh.internal.discovery.DiscoverySettings;
import io.rankmesh.internal.membership.MeshVersion;
import io.rankmesh.internal.os.PrivateDirectory;
import io.rankmesh.internal.protocol.StoredData;
import io.rankmesh.internal.protocol.StoredData.Bucket;
import io.rankmesh.internal.protocol.StoredData.StoreId;
import io.rankmesh.internal.protocol.WorldRecord;
import io.rankmesh.internal.store.core.Acceptor;
import io.rankmesh.internal.store.core.Restoration;
import io.rankmesh.internal.time.WallClock;
import io.rankmesh.protocol.Epoch;
import io.rankmesh.protocol.host.ClusterNode;
import io.rankmesh.topology.WorldUid;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.ProviderNotFoundException;
import java.nio.file.StandardCopyOption;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Collectors;
import java.util.zip.ZipEntry;
import java.util.zip.ZipException;
import java.util.zip.ZipOutputStream;

/**
 * Writes backups, and creates the store of a new mesh from a backup or from a store. A backup is a
 * ZIP file with the files of a store, so both are read in the same way. All methods block.
 */
public final class Backups {
  private final ActorSystem<?> system;
  private final MeshVersion version;

  /** Creates an instance that uses the serializers of an ActorSystem. */
  public Backups(ActorSystem<?> system) {
    this.system = system;
    this.version = MeshVersion.of(system.settings().config());
  }

  /** Returns the jars of the worlds that would continue in a restored mesh. */
  public static List<CodeJar> code(List<WorldRecord> worlds) {
    return worlds.stream()
        .filter(WorldRecord.Created.class::isInstance)
        .map(WorldRecord.Created.class::cast)
        .filter(world -> Restoration.whyLeftOut(world).isEmpty())
        .flatMap(world -> world.request().environment().code().stream())
        .distinct()
        .toList();
  }

  /**
   * Replaces a file with a backup that only its owner can read. A failure leaves the old file.
   *
   * @param jars the files of the worlds' {@link #code}, which are named after their content
   */
  public void write(Path file, String mesh, Epoch epoch, List<WorldRecord> worlds, List<Path> jars)
      throws IOException {
    Path directory = requireNonNull(file.toAbsolutePath().getParent());
    Path partial = Files.createTempFile(directory, ".mesh-backup", ".tmp");
    try {
      try (ZipOutputStream zip =
          new ZipOutputStream(new BufferedOutputStream(Files.newOutputStream(partial)))) {
        for (Map.Entry<String, byte[]> entry : files(mesh, epoch, 1, worlds).entrySet()) {
          zip.putNextEntry(new ZipEntry(entry.getKey()));
          zip.write(entry.getValue());
        }
        for (Path jar : Set.copyOf(jars)) {
          zip.putNextEntry(new ZipEntry("code/0/" + jar.getFileName()));
          Files.copy(jar, zip);
        }
      }
      StoreDirectory.force(partial);
      Files.move(partial, file, StandardCopyOption.ATOMIC_MOVE);
      StoreDirectory.force(directory);
    } finally {
      Files.deleteIfExists(partial);
    }
  }

  private Map<String, byte[]> files(String mesh, Epoch epoch, int nodes, List<WorldRecord> worlds) {
    StoreId store = new StoreId(ThreadLocalRandom.current().nextLong());
    Map<String, byte[]> values = new TreeMap<>();
    for (StoredData data : Acceptor.firstStore(mesh, epoch, store, nodes, worlds)) {
      values.put(DiskStore.fileOf(data), SerializationExtension.get(system).serialize(data).get());
    }
    return StoreDirectory.files(values, version);
  }

  /**
   * Creates a store, as {@link MeshAdmin#restore} describes.
   *
   * @throws MeshException if the source or the directory can't be used
   */
  public static Restored restore(Path source, Path store, int nodes) {
    int size =
        DiscoverySettings.nodes(ConfigFactory.parseMap(Map.of(DiscoverySettings.NODES, nodes)));
    Config config =
        ConfigFactory.parseString("akka { loglevel = OFF, stdout-loglevel = OFF }")
            .withFallback(ConfigFactory.defaultReference());
    ActorSystem<Void> serializers = ActorSystem.create(Behaviors.empty(), "mesh-restore", config);
    try {
      return new Backups(serializers).createStore(source, store, size);
    } catch (IOException e) {
      throw new MeshException(
          "%s can't be restored into %s: %s".formatted(source, store, StoreDirectory.reason(e)));
    } finally {
      serializers.terminate();
    }
  }

  private Restored createStore(Path source, Path store, int nodes) throws IOException {
    if (Files.exists(store)
        && PrivateDirectory.list(store, "*").stream().anyMatch(it -> !it.endsWith("lost+found"))) {
      throw StoreDirectory.refusal(
          store, "the directory is not empty", "move it away, or choose another one");
    }
    if (Files.isDirectory(source)) {
      return createStore(source, source, store, nodes);
    }
    try (FileSystem zip = FileSystems.newFileSystem(source)) {
      return createStore(source, zip.getPath("/"), store, nodes);
    } catch (ProviderNotFoundException | ZipException e) {
      throw new MeshException(
          source + " is damaged, or is not a file of `mesh backup`; use another backup");
    }
  }

  private Restored createStore(Path source, Path root, Path store, int nodes) throws IOException {
    List<Bucket> buckets = buckets(source, root);
    Instant now = WallClock.now();
    Map<CodeJar, Path> jars = new HashMap<>();
    Map<String, String> leftOut = new TreeMap<>();
    List<WorldRecord> records = new ArrayList<>();
    for (WorldRecord record : buckets.stream().flatMap(it -> it.worlds().stream()).toList()) {
      if (record instanceof WorldRecord.Created world) {
        Optional<String> reason = Restoration.whyLeftOut(world);
        reason = reason.isPresent() ? reason : findCode(world, root, jars);
        reason.ifPresent(why -> leftOut.put(world.world().name(), why));
        records.add(
            reason.isPresent()
                ? Restoration.leftOut(world, now)
                : Restoration.continued(world, WorldUid.random()));
      } else if (record instanceof WorldRecord.Ended) {
        records.add(record);
      }
    }
    long newest =
        buckets.stream().mapToLong(it -> it.version().epoch().value()).max().orElseThrow();
    Epoch epoch = new Epoch(Math.max(newest + 1, now.toEpochMilli()));
    String mesh = Restoration.meshId(UUID.randomUUID(), buckets.getFirst().mesh(), epoch);
    PrivateDirectory.create(store);
    copyCode(jars, store);
    for (Map.Entry<String, byte[]> file : files(mesh, epoch, nodes, records).entrySet()) {
      StoreDirectory.replace(store.resolve(file.getKey()), ByteBuffer.wrap(file.getValue()));
      StoreDirectory.force(store);
    }
    return new Restored(
        mesh,
        records.stream()
            .filter(WorldRecord.Created.class::isInstance)
            .map(WorldRecord::world)
            .sorted()
            .toList(),
        leftOut,
        records.stream()
            .flatMap(record -> Restoration.hosts(record).stream())
            .map(ClusterNode::address)
            .distinct()
            .sorted()
            .toList());
  }

  private List<Bucket> buckets(Path source, Path root) throws IOException {
    List<Bucket> buckets;
    try {
      Map<String, byte[]> files = StoreDirectory.read(root, DiskStore.BUCKETS, version);
      buckets = DiskStore.buckets(DiskStore.load(system, root, files));
    } catch (MeshException e) {
      throw new MeshException(source + " can't be restored: " + e.getMessage());
    }
    if (!StoreDirectory.exists(root)) {
      throw new MeshException(
          source
              + " does not have the state of a mesh; name a file of `mesh backup`, or the directory that a node had as --store");
    }
    return buckets;
  }

  /**
   * Finds the jars of a world under {@code root}, and adds them to {@code jars}. Returns an error
   * text if a jar is missing.
   */
  private static Optional<String> findCode(
      WorldRecord.Created world, Path root, Map<CodeJar, Path> jars) throws IOException {
    for (CodeJar jar : world.request().environment().code()) {
      Optional<Path> file = ContentStore.findIn(StoreSettings.code(root), jar);
      if (file.isEmpty()) {
        return Optional.of("the source lacks its file " + jar.name());
      }
      jars.put(jar, file.get());
    }
    return Optional.empty();
  }

  private static void copyCode(Map<CodeJar, Path> jars, Path store) throws IOException {
    try (ContentStore code =
        ContentStore.open(StoreSettings.code(store), Long.MAX_VALUE, WallClock::now)) {
      Set<String> all = jars.keySet().stream().map(CodeJar::sha256).collect(Collectors.toSet());
      for (Map.Entry<CodeJar, Path> jar : jars.entrySet()) {
        code.add(jar.getKey(), jar.getValue(), all);
      }
    }
  }
}
