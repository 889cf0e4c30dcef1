package io.rankmesh.internal.subprocess.pipes;

import io.rankmesh.internal.os.LineDecoder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** The last bytes of some output, in memory, for reports that quote it. Thread-safe. */
final class OutputTail {
  private final int maxBytes;
  private byte[] tail = new byte[0];
  private int length;
  private boolean isCut;

  OutputTail(int maxBytes) {
    this.maxBytes = maxBytes;
  }

  synchronized void add(byte[] bytes) {
    int added = Math.min(bytes.length, maxBytes);
    int kept = Math.min(length, maxBytes - added);
    isCut |= length + bytes.length > maxBytes;
    byte[] before = tail;
    if (kept + added > tail.length) {
      tail = new byte[Math.min(2 * (kept + added), maxBytes)];
    }
    System.arraycopy(before, length - kept, tail, 0, kept);
    System.arraycopy(bytes, bytes.length - added, tail, kept, added);
    length = kept + added;
  }

  /**
   * Returns the last lines, oldest first. A line without its beginning is omitted, if others
   * follow.
   */
  synchronized List<String> lines(int maxLines) {
    List<String> lines = new ArrayList<>();
    LineDecoder decoder = new LineDecoder(lines::add);
    decoder.accept(Arrays.copyOfRange(tail, isCut ? secondLine() : 0, length));
    decoder.end();
    return List.copyOf(lines.subList(Math.max(0, lines.size() - maxLines), lines.size()));
  }

  /** Returns the index at which the second line begins; 0 if there is none. */
  private int secondLine() {
    for (int i = 1; i < length; i++) {
      if (tail[i - 1] == '\n') {
        return i;
      }
    }
    return 0;
  }
}
