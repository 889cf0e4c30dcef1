package io.rankmesh.cli.output;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.nio.ByteBuffer;
import java.nio.channels.WritableByteChannel;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** Records each write. One character of a string stands for one byte. */
final class RecordingChannel implements WritableByteChannel {
  private final List<String> writes = new CopyOnWriteArrayList<>();

  static byte[] bytes(String text) {
    return text.getBytes(ISO_8859_1);
  }

  List<String> writes() {
    return writes;
  }

  String text() {
    return String.join("", writes);
  }

  @Override
  public int write(ByteBuffer bytes) {
    String text = ISO_8859_1.decode(bytes).toString();
    writes.add(text);
    return text.length();
  }

  @Override
  public boolean isOpen() {
    return true;
  }

  @Override
  public void close() {}
}
