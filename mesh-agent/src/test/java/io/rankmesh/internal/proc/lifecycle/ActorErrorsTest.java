package io.rankmesh.internal.proc.lifecycle;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.testkit.typed.javadsl.LoggingTestKit;
import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.DispatcherSelector;
import akka.actor.typed.javadsl.Behaviors;
import com.typesafe.config.ConfigFactory;
import io.rankmesh.testing.TestKits;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** Errors in children of users' actors, which have no guard of their own. */
class ActorErrorsTest {
  private static final DispatcherSelector ELASTIC =
      DispatcherSelector.fromConfig("mesh.proc.default-actor-dispatcher");

  // Akka would end the ActorSystem, as it can't end the JVM of a test.
  private final ActorTestKit kit =
      TestKits.create(ConfigFactory.parseString("akka.jvm-exit-on-fatal-error = off"));

  @AfterEach
  void endKit() {
    kit.shutdownTestKit();
  }

  @Test
  @DisplayName("PA-23: an Error thrown by an actor's child ends only that child")
  void anErrorOfAChildEndsTheChildOnly() {
    TestProbe<String> heard = kit.createTestProbe(String.class);
    ActorRef<String> child = kit.spawn(worker(heard.getRef()), ELASTIC);
    ActorRef<String> sibling = kit.spawn(worker(heard.getRef()), ELASTIC);

    child.tell("fail");

    heard.expectTerminated(child);
    sibling.tell("hello");
    heard.expectMessage("hello");
  }

  @Test
  @DisplayName("PA-23: an Error thrown while a child starts ends only that child")
  void anErrorAtTheStartEndsTheChildOnly() {
    TestProbe<String> heard = kit.createTestProbe(String.class);
    Behavior<String> failing =
        Behaviors.setup(context -> {
          throw new StackOverflowError();
        });

    LoggingTestKit.error("/user/failing: failed and was stopped")
        .expect(kit.system(), () -> kit.spawn(failing, "failing", ELASTIC));

    kit.spawn(worker(heard.getRef()), ELASTIC).tell("hello");
    heard.expectMessage("hello");
  }

  private static Behavior<String> worker(ActorRef<String> heard) {
    return Behaviors.receiveMessage(message -> {
      if (message.equals("fail")) {
        throw new NoClassDefFoundError("gone/Away");
      }
      heard.tell(message);
      return Behaviors.same();
    });
  }
}
