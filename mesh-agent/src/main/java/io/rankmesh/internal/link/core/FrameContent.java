package io.rankmesh.internal.link.core;

import java.util.ArrayList;
import java.util.List;

/** The content of one frame, which the sender keeps until the frame is acknowledged. */
final class FrameContent {
  final List<Chunk> chunks = new ArrayList<>();

  /** The messages whose last byte is in this frame. */
  final List<Outgoing> completed = new ArrayList<>();

  long payloadBytes;
  long wireBytes;
  boolean ackRequested;
  long sentAt;
  boolean isRetransmitted;

  void add(Chunk chunk, long payload, long wire) {
    chunks.add(chunk);
    payloadBytes += payload;
    wireBytes += wire;
  }

  boolean isEmpty() {
    return chunks.isEmpty();
  }
}
