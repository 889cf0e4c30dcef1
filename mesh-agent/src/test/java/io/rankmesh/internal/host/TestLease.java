package io.rankmesh.internal.host;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;

/** A lease that is held until a test lets it expire. */
final class TestLease implements HostLease {
  final AtomicInteger releases = new AtomicInteger();
  volatile boolean isHeld = true;
  volatile Duration length = TestHost.LONG;

  @Override
  public Duration remaining() {
    return isHeld ? length : Duration.ZERO;
  }

  @Override
  public Duration renewalInterval() {
    return Duration.ofSeconds(1);
  }

  @Override
  public void release() {
    releases.incrementAndGet();
  }
}
