package io.rankmesh.benchmarks.usage;

import java.io.IOException;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/** Counts the steps of a job in a mapped file, so that reading them does not disturb the job. */
final class Steps {
  private static final VarHandle COUNT =
      MethodHandles.byteBufferViewVarHandle(long[].class, ByteOrder.nativeOrder());

  private final ByteBuffer memory;

  Steps(String file) throws IOException {
    try (FileChannel channel =
        FileChannel.open(Path.of(file), StandardOpenOption.READ, StandardOpenOption.WRITE)) {
      memory = channel.map(FileChannel.MapMode.READ_WRITE, 0, Long.BYTES);
    }
  }

  /** Counts a step, and returns whether the job should go on. */
  boolean next() {
    return (long) COUNT.getAndAdd(memory, 0, 1L) >= 0;
  }

  long count() {
    return (long) COUNT.getVolatile(memory, 0);
  }

  void stop() {
    COUNT.setVolatile(memory, 0, Long.MIN_VALUE);
  }
}
