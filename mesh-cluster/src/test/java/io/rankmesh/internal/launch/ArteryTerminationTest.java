package io.rankmesh.internal.launch;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Behaviors;
import io.rankmesh.TlsKeys;
import io.rankmesh.testing.Waiting;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("faults")
class ArteryTerminationTest {
  /** Enough to meet Artery's race in nearly every run. */
  private static final int CLIENTS = 80;

  @Test
  @DisplayName("SY-9: a node with TLS terminates while its peer keeps running")
  void terminates(@TempDir Path directory) {
    TlsKeys keys = TlsKeys.create(directory);
    ActorSystem<Void> peer = start(keys);
    try {
      for (int client = 0; client < CLIENTS; client++) {
        ActorSystem<Void> node = start(keys);
        Waiting.get(
            node.classicSystem()
                .actorSelection(peer.address() + "/user")
                .resolveOne(Duration.ofMinutes(2)));

        node.terminate();

        Waiting.get(node.getWhenTerminated());
      }
    } finally {
      peer.terminate();
      Waiting.get(peer.getWhenTerminated());
    }
  }

  private static ActorSystem<Void> start(TlsKeys keys) {
    return ActorSystem.create(
        Behaviors.empty(), "node", NodeConfig.detached().withTls(keys).load());
  }
}
