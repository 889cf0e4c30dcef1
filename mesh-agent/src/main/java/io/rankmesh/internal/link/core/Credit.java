package io.rankmesh.internal.link.core;

/**
 * The receiver's limit on the messages that are sent and have not begun, in bytes. The message that
 * reaches the limit may exceed it, so any size fits. Beyond the limit, each destination can still
 * use a small share, so that a slow or large message to one destination does not stop the others.
 */
final class Credit {
  private static final int SHARES = 64;

  private long limit;
  private long used;

  Credit(long limit) {
    this.limit = limit;
  }

  void setLimit(long bytes) {
    limit = bytes;
  }

  boolean admits(Outgoing message) {
    return used < limit || message.destination.sentBytes <= limit / SHARES;
  }

  void charge(Outgoing message) {
    used += message.size();
    message.destination.sentBytes += message.size();
  }

  void release(Outgoing message) {
    used -= message.size();
    message.destination.sentBytes -= message.size();
  }
}
