package io.rankmesh.internal.subprocess.pipes;

import io.rankmesh.admin.RankOutput.Stream;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;

/**
 * The bytes that one process has written to stdout and stderr, in the order of their arrival.
 * Thread-safe; all methods may wait for the disk.
 *
 * <p>A spool is a sequence of blocks, which contain chunks with a header each. The newest block is
 * in memory, so that a process with little output needs no file. Older blocks are in a file that is
 * used as a ring. When the ring is full, the oldest block is overwritten. If the spool is held for
 * a reader, the writer first waits until the reader has released that block.
 *
 * <p>While the file can't be written, the spool consists of its newest block. A held spool then
 * still loses nothing.
 */
public final class Spool {
  private static final int BLOCK_BYTES = 32 * 1024;

  /** The stream, place, offset, position and length of a chunk. */
  private static final int HEADER_BYTES = 1 + 3 * Long.BYTES + Integer.BYTES;

  /** Maximum size of a chunk. */
  public static final int MAX_CHUNK_BYTES = BLOCK_BYTES / 2 - HEADER_BYTES;

  /**
   * The number of extra blocks in a spool that keeps its bytes for a reader. They hold the output
   * that is still in the pipes when the process exits.
   */
  private static final int RESERVE_BLOCKS = 32;

  private final SpoolDirectory directory;
  private final long blocks;
  private final long ringBlocks;
  private final long[] offsets = new long[Stream.values().length];
  private ByteBuffer newest = ByteBuffer.allocate(0);
  private Optional<RandomAccessFile> file = Optional.empty();
  private Optional<String> failure = Optional.empty();
  private long firstBlock;
  private long newestBlock;
  private long released; // the address up to which bytes may be overwritten

  private boolean isHeld;
  private boolean isReserveOpen;
  private volatile Optional<String> whyCut = Optional.empty();
  private volatile long size;
  private volatile boolean isClosed;

  /**
   * A position between two bytes.
   *
   * @param address of the chunk in which reading continues
   * @param bytes number of earlier bytes, of both streams
   */
  public record Position(long address, long bytes) {
    public static final Position START = new Position(0, 0);
  }

  /**
   * Consecutive bytes of one stream.
   *
   * @param place position in the order in which output has arrived on the host
   * @param offset number of earlier bytes of this stream
   */
  public record Chunk(
      Stream stream, long place, long offset, byte[] bytes, Position from, Position next) {}

  /** The beginning of the last lines, and their number. */
  public record LastLines(Position from, int count) {}

  Spool(SpoolDirectory directory, long maxBytes, boolean isHeld) {
    this.directory = directory;
    this.blocks = Math.max(1, maxBytes / BLOCK_BYTES);
    this.ringBlocks = isHeld ? blocks + RESERVE_BLOCKS : blocks;
    this.isHeld = isHeld;
  }

  /**
   * Appends bytes, unless the spool is closed. Blocks while the spool is full of bytes that it must
   * keep for a reader.
   */
  public synchronized void append(Stream stream, byte[] bytes) throws InterruptedException {
    int from = 0;
    while (from < bytes.length && !isClosed) {
      int room = Math.min(MAX_CHUNK_BYTES, BLOCK_BYTES - newest.position() - HEADER_BYTES);
      if (room > 0) {
        int length = Math.min(room, bytes.length - from);
        put(stream, bytes, from, length);
        from += length;
      } else if (!beginBlock()) {
        wait();
      }
    }
  }

  private synchronized void put(Stream stream, byte[] bytes, int from, int length) {
    int needed = newest.position() + HEADER_BYTES + length;
    if (needed > newest.capacity()) {
      newest = ByteBuffer.allocate(Math.min(2 * needed, BLOCK_BYTES)).put(newest.flip());
    }
    newest.put((byte) stream.ordinal()).putLong(directory.nextPlace());
    newest.putLong(offsets[stream.ordinal()]).putLong(size).putInt(length).put(bytes, from, length);
    offsets[stream.ordinal()] += length;
    size += length;
    directory.changed();
  }

  /** Moves the newest block to the file. Returns false if that has to wait for the reader. */
  private boolean beginBlock() {
    long unreadBlocks = newestBlock - released / BLOCK_BYTES;
    if (isHeld && unreadBlocks >= (isReserveOpen ? ringBlocks : blocks)) {
      return false;
    }
    firstBlock = Math.max(firstBlock, newestBlock + 1 - ringBlocks);
    try {
      seek(newestBlock * BLOCK_BYTES).write(newest.array(), 0, newest.position());
    } catch (IOException e) {
      failure = Optional.of(directory.failed(e));
      if (isHeld && released < endAddress()) {
        return false;
      }
      firstBlock = newestBlock + 1;
    }
    newestBlock++;
    newest.clear();
    return true;
  }

  private RandomAccessFile seek(long address) throws IOException {
    if (file.isEmpty()) {
      file = Optional.of(directory.newFile());
    }
    file.get().seek(address % (ringBlocks * BLOCK_BYTES));
    return file.get();
  }

  private long endAddress() {
    return chunkAddress(newestBlock * BLOCK_BYTES + newest.position());
  }

  /** Skips the rest of a block if no chunk fits in it. */
  private static long chunkAddress(long address) {
    long rest = BLOCK_BYTES - address % BLOCK_BYTES;
    return rest > HEADER_BYTES ? address : address + rest;
  }

  /**
   * Returns the first chunk after a position that the spool still has. If bytes were discarded, it
   * begins later than the position.
   */
  public synchronized Optional<Chunk> read(Position from) {
    long address = Math.max(from.address(), firstBlock * BLOCK_BYTES);
    if (address >= endAddress()) {
      return Optional.empty();
    }
    try {
      ByteBuffer header = ByteBuffer.wrap(bytesAt(address, HEADER_BYTES));
      Stream stream = Stream.values()[header.get()];
      long place = header.getLong();
      long offset = header.getLong();
      long before = header.getLong();
      int length = header.getInt();
      int skipped = (int) Math.max(0, from.bytes() - before);
      byte[] bytes = bytesAt(address + HEADER_BYTES + skipped, length - skipped);
      Position first = new Position(address, before + skipped);
      Position next = new Position(chunkAddress(address + HEADER_BYTES + length), before + length);
      return Optional.of(new Chunk(stream, place, offset + skipped, bytes, first, next));
    } catch (IOException e) {
      failure = Optional.of(directory.failed(e));
      firstBlock = newestBlock;
      return read(from);
    }
  }

  private byte[] bytesAt(long address, int length) throws IOException {
    byte[] bytes = new byte[length];
    if (address / BLOCK_BYTES == newestBlock) {
      newest.get((int) (address % BLOCK_BYTES), bytes);
    } else {
      seek(address).readFully(bytes);
    }
    return bytes;
  }

  /** Finds the last lines of both streams, or as many as the spool has. */
  public synchronized LastLines lastLines(int wanted) {
    Position from = new Position(endAddress(), size);
    int count = 0;
    for (long block = newestBlock; block >= firstBlock; block--) {
      for (Chunk chunk : chunksNewestFirst(block)) {
        for (int i = chunk.bytes().length - 1; i >= 0; i--) {
          long after = chunk.from().bytes() + i + 1;
          boolean endsLine = chunk.bytes()[i] == '\n' || after == size;
          if (endsLine && count++ == wanted) {
            boolean endsChunk = after == chunk.next().bytes();
            return new LastLines(
                endsChunk ? chunk.next() : new Position(chunk.from().address(), after), wanted);
          }
        }
        from = chunk.from();
      }
    }
    return new LastLines(from, count);
  }

  private Deque<Chunk> chunksNewestFirst(long block) {
    Deque<Chunk> chunks = new ArrayDeque<>();
    Optional<Chunk> chunk = read(new Position(block * BLOCK_BYTES, 0));
    while (chunk.isPresent() && chunk.get().from().address() / BLOCK_BYTES == block) {
      chunks.addFirst(chunk.get());
      chunk = read(chunk.get().next());
    }
    return chunks;
  }

  /** Returns the number of bytes that have ever been appended. Does not wait. */
  public long size() {
    return size;
  }

  /** Returns why the file could not be used, if that has ever happened. */
  public synchronized Optional<String> failure() {
    return failure;
  }

  /** Allows the bytes before a position to be overwritten. */
  public synchronized void release(Position position) {
    released = Math.max(released, position.address());
    notifyAll();
  }

  /** Lets the writer overwrite the oldest bytes from now on, instead of waiting for the reader. */
  public synchronized void stopHolding() {
    isHeld = false;
    notifyAll();
  }

  void cut(String why) {
    whyCut = Optional.of(why);
  }

  /** Returns why bytes may be missing at the end. Does not wait. */
  public Optional<String> whyCut() {
    return whyCut;
  }

  /** Makes room for what an exited process has left in its pipes. */
  synchronized void openReserve() {
    isReserveOpen = true;
    notifyAll();
  }

  /** Ignores all further bytes. */
  public synchronized void close() {
    isClosed = true;
    notifyAll();
    directory.changed();
  }

  /** Returns whether the size is final. Does not wait. */
  public boolean isClosed() {
    return isClosed;
  }

  /** Closes the spool, and frees its memory and its file. */
  public synchronized void delete() {
    close();
    firstBlock = ++newestBlock;
    newest = ByteBuffer.allocate(0);
    try {
      if (file.isPresent()) {
        file.get().close();
      }
    } catch (IOException e) {
      directory.failed(e);
    }
  }
}
