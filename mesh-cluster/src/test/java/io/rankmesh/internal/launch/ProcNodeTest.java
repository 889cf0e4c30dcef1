package io.rankmesh.internal.launch;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.typed.ActorSystem;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.rankmesh.protocol.host.ClusterNode;
import io.rankmesh.testing.Waiting;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

class ProcNodeTest {
  @Test
  @DisplayName("SY-8: a proc inherits the application's extensions, except Cluster Bootstrap")
  void doesNotRunClusterBootstrap() {
    Config application =
        ConfigFactory.parseString(
                """
                akka.extensions = [
                  "akka.management.cluster.bootstrap.ClusterBootstrap"
                  "akka.serialization.SerializationExtension"
                ]
                """)
            .withFallback(ConfigFactory.defaultApplication());

    ActorSystem<Void> proc =
        ProcNode.start(new ClusterNode("akka://shop@127.0.0.1:1", 1), application);
    try {
      assertThat(proc.settings().config().getStringList("akka.extensions"))
          .containsExactly("akka.serialization.SerializationExtension");
    } finally {
      proc.terminate();
      Waiting.get(proc.getWhenTerminated());
    }
  }
}
