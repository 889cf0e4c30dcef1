package io.rankmesh.internal.host;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import io.rankmesh.testing.TestKits;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;

/** Starts a new host for each test. The tests of a class share an ActorSystem. */
abstract class HostTest {
  static ActorTestKit kit;
  TestHost host;

  @BeforeAll
  static void startKit() {
    kit = TestKits.create(TestHost.config());
  }

  @AfterAll
  static void stopKit() {
    kit.shutdownTestKit();
  }

  @BeforeEach
  void startHost() {
    host = new TestHost(kit);
  }

  @AfterEach
  void shutDownHost() {
    host.close();
  }
}
