package io.rankmesh;

import static io.rankmesh.testing.Waiting.get;
import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.typed.ActorSystem;
import io.rankmesh.Echo.Command;
import io.rankmesh.Echo.Heard;
import io.rankmesh.internal.diagnostics.LinkStats;
import io.rankmesh.internal.diagnostics.MeshLinks;
import io.rankmesh.internal.diagnostics.MeshLinks.NodeLinks;
import io.rankmesh.topology.Selection;
import io.rankmesh.topology.ValueMesh;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A world on two hosts. The hosts, the control plane and the clients run on separate nodes. */
class SeveralNodesTest {
  private static final int RANKS = 16;
  @AutoClose private static final Nodes NODES = new Nodes();

  private static ActorSystem<Void> first;
  private static ActorSystem<Void> second;
  private static Mesh mesh;
  private static World world;

  /** Starts the control plane last, after the creation request. */
  @BeforeAll
  static void start() {
    second = NODES.host("hosttrain[1]");
    first = NODES.host("hosttrain[0]");
    Nodes.join(second, first);
    mesh = Mesh.get(NODES.client());
    CompletionStage<World> creation =
        mesh.createWorld(WorldSpec.named("train").withShape("host=2,gpu=8"));
    Nodes.joinTo(Nodes.address(second), NODES.control());
    world = get(creation);
  }

  @Test
  @DisplayName(
      "SA-6, SH-4: hosts that start before the control plane receive the ranks of their "
          + "own host rank")
  void dedicatedHostsReceiveTheirRanks() {
    assertThat(world.procs())
        .hasSize(RANKS)
        .allSatisfy(proc ->
            assertThat(proc.node())
                .isEqualTo(Nodes.address(proc.proc().rank().value() < 8 ? first : second)));
  }

  @Test
  @DisplayName(
      "RT-1, RT-2, RT-5: messages by name circulate between two nodes, and the links count "
          + "each message once")
  void messagesByNameCirculate() {
    ActorMesh<Ring.Message> ring = get(world.spawn("ring", Ring.TYPE, new Ring.Params()));
    assertThat(arrived(ring, 3)).startsWith(3, 4, 5).endsWith(0, 1, 2);
    long before = postedBetweenHosts();

    assertThat(arrived(ring, 10 * RANKS)).startsWith(0, 1, 2).endsWith(13, 14, 15);

    assertThat(postedBetweenHosts() - before).isEqualTo(2 * 10 * RANKS);
    MeshLinks links = get(mesh.admin().links());
    assertThat(links.unresponsive()).isEmpty();
    assertThat(links.nodes()).extracting(NodeLinks::lost).containsOnly(0L);
    assertThat(links.nodes().stream().flatMap(node -> node.links().stream()))
        .allSatisfy(link -> assertThat(link.returned()).isEmpty());
  }

  @Test
  @DisplayName("texts combined in rank order across nodes can be larger than a message")
  void combinesMoreThanAMessageHolds() {
    ActorMesh<Command> echo = get(world.spawn("large", Echo.TYPE, new Echo.Params(-1)));
    String padding = "x".repeat(60_000);
    Echo.castEach(echo, rank -> new Echo.Remember(rank + padding));

    Reduced<Heard> joined =
        get(echo.ask(Heard.class, Echo.Recall::new).reduce(Heard.NOTHING, Heard::followedBy));

    assertThat(joined.value().texts())
        .isEqualTo(IntStream.range(0, RANKS).mapToObj(rank -> rank + padding).toList());
  }

  @Test
  @Tag("faults")
  @DisplayName("AM-3: 10,000 casts across nodes reach each member once and in order")
  void tenThousandCastsInOrder() {
    Queue<String> returned = new ConcurrentLinkedQueue<>();
    ActorMesh<Command> echo =
        get(world.spawn("echo", Echo.TYPE, new Echo.Params(-1)))
            .withReturnHandler(back -> returned.add(back.toString()));
    ActorMesh<Command> even = echo.slice("gpu", Selection.range(0, 8, 2));

    for (int i = 0; i < 10_000; i++) {
      (i % 2 == 0 ? echo : even).cast(new Echo.Remember("" + i));
    }

    ValueMesh<Heard> heard = get(echo.ask(Heard.class, Echo.Recall::new).gather()).valuesOrThrow();
    assertThat(returned).isEmpty();
    for (int rank = 0; rank < RANKS; rank++) {
      int step = even.slice().contains(rank) ? 1 : 2;
      assertThat(heard.get(rank).texts())
          .as("rank %d", rank)
          .isEqualTo(
              IntStream.iterate(0, i -> i < 10_000, i -> i + step)
                  .mapToObj(Integer::toString)
                  .toList());
    }
  }

  /** Returns the position of each rank's token after this number of steps. */
  private static List<Integer> arrived(ActorMesh<Ring.Message> ring, int hops) {
    return get(ring.ask(Ring.Arrived.class, replyTo -> new Ring.Token(hops, replyTo)).gather())
        .valuesOrThrow()
        .values()
        .stream()
        .map(Ring.Arrived::rank)
        .toList();
  }

  private static long postedBetweenHosts() {
    List<String> hosts = List.of(Nodes.address(first), Nodes.address(second));
    return get(mesh.admin().links()).nodes().stream()
        .filter(node -> hosts.contains(node.node()))
        .flatMap(node -> node.links().stream())
        .filter(link -> hosts.contains(link.peer()))
        .mapToLong(LinkStats::posted)
        .sum();
  }
}
