package io.rankmesh.internal.link;

import io.rankmesh.testing.Waiting;
import java.util.concurrent.CountDownLatch;

/** Injects a defect into a link. */
public final class FailingLinks {
  private FailingLinks() {}

  /** Makes the actor that sends to this address throw. */
  public static void fail(Links links, String address) {
    links
        .to(address)
        .report((sender, now) -> {
          throw new IllegalStateException("a defect");
        });
  }

  /** Keeps the link to this address from sending what {@code action} posts, until it returns. */
  public static void stallDuring(Links links, String address, Runnable action) {
    CountDownLatch resumed = new CountDownLatch(1);
    links.to(address).report((sender, now) -> Waiting.await(resumed));
    try {
      action.run();
    } finally {
      resumed.countDown();
    }
  }
}
