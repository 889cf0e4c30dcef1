package io.rankmesh.internal.compute.transport;

import static java.nio.file.StandardOpenOption.CREATE_NEW;
import static java.nio.file.StandardOpenOption.DELETE_ON_CLOSE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import io.rankmesh.internal.os.PrivateDirectory;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.Semaphore;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A ring of slots in memory that two JVMs of one user have mapped, for one direction of a {@link
 * Wire}. The writer fills the slots in turn, and announces each on the socket. The reader counts
 * those that it has emptied, in the memory itself.
 *
 * <p>The writer deletes the file as it creates it, so nothing remains after a crash. The reader
 * opens it through the writer's descriptor in {@code /proc}, as UCX does. Each side belongs to the
 * thread that has opened it, and so do its slots: they throw WrongThreadException on another
 * thread, and IllegalStateException after {@link #close}.
 */
final class SharedSlots implements AutoCloseable {
  static final int SLOT_BYTES = 512 << 10;

  /**
   * The most rings that a JVM writes to, and the most that it reads from. Other connections use the
   * socket.
   */
  static final int MAX_RINGS = 16;

  private static final Logger LOG = LoggerFactory.getLogger(SharedSlots.class);
  private static final int SLOTS = 4;
  private static final int HEADER_BYTES = 4096;
  private static final int FILE_BYTES = HEADER_BYTES + SLOTS * SLOT_BYTES;

  /** The space that must stay free for other programs. Docker gives a container 64 MiB in all. */
  private static final long SPARE_BYTES = 16 << 20;

  /** The position of the number of emptied slots, which is -1 until the reader has joined. */
  private static final int EMPTIED = 64;

  /** How long a writer waits for a slot. It then uses the socket, which detects a dead reader. */
  private static final long PATIENCE_NANOS = Duration.ofMillis(200).toNanos();

  private static final long POLL_NANOS = Duration.ofMillis(1).toNanos() / 10;
  private static final VarHandle LONGS =
      MethodHandles.byteBufferViewVarHandle(long[].class, ByteOrder.nativeOrder());
  private static final Semaphore WRITING = new Semaphore(MAX_RINGS);
  private static final Semaphore READING = new Semaphore(MAX_RINGS);

  private final Semaphore limit;
  private final UUID id;
  private final FileChannel file;
  private final Arena arena = Arena.ofConfined();
  private final ByteBuffer memory;
  private long position; // the number of slots that this side has filled or emptied

  private SharedSlots(Semaphore limit, UUID id, FileChannel file) throws IOException {
    this.limit = limit;
    this.id = id;
    this.file = file;
    this.memory = file.map(FileChannel.MapMode.READ_WRITE, 0, FILE_BYTES, arena).asByteBuffer();
  }

  /** Creates a ring to write to. Returns empty if the memory can't be had. */
  static Optional<SharedSlots> create(Path directory) {
    return withinLimit(
        WRITING,
        () -> {
          if (!directory.isAbsolute()
              || directory.toFile().getUsableSpace() < SPARE_BYTES + FILE_BYTES) {
            throw new IOException(directory + " is missing, or has little free space");
          }
          UUID id = UUID.randomUUID();
          FileChannel file =
              FileChannel.open(
                  pathOf(directory, id),
                  Set.of(CREATE_NEW, READ, WRITE, DELETE_ON_CLOSE), // Unix deletes it at once
                  PosixFilePermissions.asFileAttribute(
                      PosixFilePermissions.fromString("rw-------")));
          try {
            reserve(file, id);
            return new SharedSlots(WRITING, id, file);
          } catch (IOException e) {
            file.close();
            throw e;
          }
        });
  }

  /** Writes every page, because touching a mapped page that can't be backed raises SIGBUS. */
  private static void reserve(FileChannel file, UUID id) throws IOException {
    ByteBuffer page = ByteBuffer.allocate(HEADER_BYTES);
    page.put(bytesOf(id)).order(ByteOrder.nativeOrder()).putLong(EMPTIED, -1);
    while (file.position() < FILE_BYTES) {
      if (file.write(page.clear()) < HEADER_BYTES) {
        throw new IOException("the shared memory is full");
      }
    }
  }

  /**
   * Maps the shared memory that process {@code pid} has created, to read from it. Returns empty
   * unless that process belongs to this user and has a ring with this id open, so that a peer can't
   * make this JVM open an arbitrary file.
   */
  static Optional<SharedSlots> join(Path directory, long pid, UUID id) {
    return withinLimit(
        READING,
        () -> {
          Path descriptor = descriptorOf(pid, pathOf(directory.toRealPath(), id) + " (deleted)");
          if (!Files.getOwner(descriptor).getName().equals(PrivateDirectory.user())) {
            throw new IOException(descriptor + " belongs to another user");
          }
          try (FileChannel file = FileChannel.open(descriptor, READ, WRITE)) {
            ByteBuffer header = ByteBuffer.allocate(2 * Long.BYTES);
            file.read(header, 0);
            if (file.size() != FILE_BYTES || !header.flip().equals(bytesOf(id))) {
              throw new IOException(descriptor + " is another file");
            }
            SharedSlots ring = new SharedSlots(READING, id, file);
            LONGS.setRelease(ring.memory, EMPTIED, 0L);
            return ring;
          }
        });
  }

  private static Path descriptorOf(long pid, String target) throws IOException {
    for (Path descriptor : PrivateDirectory.list(Path.of("/proc/" + pid + "/fd"), "*")) {
      try {
        if (Files.readSymbolicLink(descriptor).toString().equals(target)) {
          return descriptor;
        }
      } catch (NoSuchFileException e) {
        LOG.trace("{} has just been closed", descriptor);
      }
    }
    throw new IOException("process " + pid + " does not have " + target);
  }

  private static Optional<SharedSlots> withinLimit(Semaphore limit, Callable<SharedSlots> open) {
    if (!limit.tryAcquire()) {
      LOG.debug("a connection uses no shared memory, because {} others do", MAX_RINGS);
      return Optional.empty();
    }
    try {
      return Optional.of(open.call());
    } catch (Exception e) {
      limit.release();
      LOG.debug("a connection uses no shared memory: {}", e.toString());
      return Optional.empty();
    }
  }

  private static Path pathOf(Path directory, UUID id) {
    return directory.resolve("rankmesh-slots-" + id);
  }

  private static ByteBuffer bytesOf(UUID id) {
    return ByteBuffer.allocate(2 * Long.BYTES)
        .putLong(id.getMostSignificantBits())
        .putLong(id.getLeastSignificantBits())
        .flip();
  }

  UUID id() {
    return id;
  }

  /**
   * Returns the next slot to fill. Returns empty if the reader has not joined, or does not free a
   * slot in time.
   */
  Optional<ByteBuffer> nextToFill() throws IOException {
    if (emptied() < 0) {
      return Optional.empty();
    }
    file.close(); // from now on, no third process can open the memory
    for (long start = System.nanoTime(); position - emptied() >= SLOTS; ) {
      if (System.nanoTime() - start > PATIENCE_NANOS) {
        return Optional.empty();
      }
      LockSupport.parkNanos(POLL_NANOS);
    }
    return Optional.of(next());
  }

  private long emptied() {
    return (long) LONGS.getAcquire(memory, EMPTIED);
  }

  /** Returns the next slot. The reader calls this when the writer has announced one. */
  ByteBuffer next() {
    return memory.slice(HEADER_BYTES + (int) (position++ % SLOTS) * SLOT_BYTES, SLOT_BYTES);
  }

  /** Gives the slot that the reader has just emptied back to the writer. */
  void onEmptied() {
    LONGS.setRelease(memory, EMPTIED, position);
  }

  /** Unmaps the memory. */
  @Override
  public void close() {
    arena.close();
    Wire.close(file);
    limit.release();
  }
}
