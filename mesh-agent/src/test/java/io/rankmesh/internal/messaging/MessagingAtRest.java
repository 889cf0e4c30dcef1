package io.rankmesh.internal.messaging;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.typed.ActorSystem;

/** Lets tests in other packages look for leaks. */
public final class MessagingAtRest {
  private MessagingAtRest() {}

  /** Asserts that a node has no open request, and counts no message towards its limits. */
  public static void assertOn(ActorSystem<?> system) {
    assertThat(Router.get(system).refs().handlers(Request.class).filter(Request::isOpen)).isEmpty();
    assertThat(Router.get(system).links().sendMemory())
        .extracting("small.bytes", "large.bytes")
        .allSatisfy(bytes -> assertThat(bytes).hasToString("0"));
  }
}
