package io.rankmesh.testing;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.TestProbe;

/** Assertions on probes that need no real time. */
public final class Probes {
  private Probes() {}

  /** Asserts that the probes have no messages, not even in their mailboxes. */
  public static void expectEmpty(TestProbe<?>... probes) {
    for (TestProbe<?> probe : probes) {
      probe.ref().unsafeUpcast().tell("no message");
      Object first = probe.receiveMessage();
      assertThat(first).isEqualTo("no message");
    }
  }
}
