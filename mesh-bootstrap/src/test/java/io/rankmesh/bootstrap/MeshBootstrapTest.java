package io.rankmesh.bootstrap;

import static io.rankmesh.testing.Waiting.get;
import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Behaviors;
import akka.cluster.MemberStatus;
import akka.cluster.typed.Cluster;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.rankmesh.Mesh;
import io.rankmesh.MeshRoles;
import io.rankmesh.World;
import io.rankmesh.WorldSpec;
import io.rankmesh.testing.ReservedPorts;
import io.rankmesh.testing.Waiting;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** An application whose three nodes find each other with Akka's Cluster Bootstrap. */
@Tag("ecosystem")
class MeshBootstrapTest {
  private final List<Integer> ports = Stream.generate(ReservedPorts::next).limit(3).toList();
  private final List<ActorSystem<Void>> nodes = new ArrayList<>();

  @AfterEach
  void stop() {
    nodes.forEach(ActorSystem::terminate);
    nodes.forEach(node -> get(node.getWhenTerminated()));
  }

  @Test
  @DisplayName("SY-8: nodes of an application find each other with Akka's Cluster Bootstrap")
  void formsOneClusterAndCreatesAWorld() throws Exception {
    ports.forEach(port -> nodes.add(start(port)));

    for (ActorSystem<Void> node : nodes) {
      Waiting.until(node.address() + " sees all nodes up", () -> upMembers(node) == ports.size());
    }
    WorldSpec spec = WorldSpec.named("prices").withShape("host=3,slot=1");
    World world = get(Mesh.get(nodes.get(0)).createWorld(spec));
    assertThat(world.procs()).hasSize(3);
    assertThat(status("GET", "/ready")).isEqualTo(200);
    assertThat(status("POST", "/bootstrap/seed-nodes")).isEqualTo(405);
    assertThat(status("DELETE", "/cluster/members/" + nodes.get(0).address().hostPort()))
        .isEqualTo(404);
  }

  private int status(String method, String path) throws Exception {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + ports.get(2) + path))
            .method(method, HttpRequest.BodyPublishers.noBody())
            .build();
    return HttpClient.newHttpClient()
        .send(request, HttpResponse.BodyHandlers.discarding())
        .statusCode();
  }

  private static long upMembers(ActorSystem<Void> node) {
    return java.util.stream.StreamSupport.stream(
            Cluster.get(node).state().getMembers().spliterator(), false)
        .filter(member -> member.status() == MemberStatus.up())
        .count();
  }

  /** Starts a node that finds the others in its configuration. */
  private ActorSystem<Void> start(int port) {
    String endpoints =
        ports.stream()
            .map(it -> "{ host = \"127.0.0.1\", port = %d }".formatted(it))
            .collect(Collectors.joining(", "));
    Config own =
        ConfigFactory.parseString(
            """
            akka.actor.provider = cluster
            akka.extensions = ["akka.management.cluster.bootstrap.ClusterBootstrap"]
            akka.remote.artery.canonical { hostname = "127.0.0.1", port = 0 }
            akka.cluster.roles = ["%s", "%s"]
            akka.discovery.config.services.shop.endpoints = [%s]
            akka.management {
              http { hostname = "127.0.0.1", port = %d }
              cluster.bootstrap.contact-point-discovery {
                service-name = shop
                discovery-method = config
                required-contact-point-nr = 3
                stable-margin = 100ms
                interval = 100ms
              }
              cluster.bootstrap.contact-point {
                filter-on-fallback-port = false
                probe-interval = 100ms
              }
            }
            """
                .formatted(MeshRoles.SYSTEM, MeshRoles.HOST, endpoints, port));
    Config settings = own.withFallback(ConfigFactory.load()).resolve();
    ActorSystem<Void> node = ActorSystem.create(Behaviors.empty(), "shop", settings);
    Mesh.get(node);
    return node;
  }
}
