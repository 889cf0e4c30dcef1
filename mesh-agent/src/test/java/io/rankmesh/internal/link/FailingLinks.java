package io.rankmesh.internal.link;

/** Injects a defect into a link. */
public final class FailingLinks {
  private FailingLinks() {}

  /** Makes the actor that sends to this address throw. */
  public static void fail(Links links, String address) {
    links
        .to(address)
        .report(
            (sender, now) -> {
              throw new IllegalStateException("a defect");
            });
  }
}
