package io.rankmesh.http;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.typed.javadsl.Behaviors;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.networknt.schema.InputFormat;
import com.networknt.schema.SchemaRegistry;
import com.networknt.schema.SpecificationVersion;
import io.rankmesh.Mesh;
import io.rankmesh.World;
import io.rankmesh.WorldSpec;
import io.rankmesh.admin.SnapshotFilter;
import io.rankmesh.internal.view.JsonWriter;
import io.rankmesh.internal.view.WorldDetails;
import io.rankmesh.service.ServiceSpec;
import io.rankmesh.testing.Waiting;
import io.rankmesh.testkit.TestMesh;
import java.io.File;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** The API on a real mesh. */
class ApiTest extends HttpTest {
  ApiTest(TestMesh mesh) {
    super(mesh);
  }

  @Test
  @DisplayName("responds with the documents of the commands")
  void respondsWithTheDocumentsOfTheCommands(Mesh api) {
    World world = mesh.world("slot=2");
    String name = world.id().name();

    assertThat(get("/api/v1/worlds/" + name).body().strip())
        .isEqualTo(
            JsonWriter.line(
                WorldDetails.of(
                    Waiting.get(api.snapshot(SnapshotFilter.world(world.id()))).worlds().get(0))));
    assertThat(json(get("/api/v1/worlds")).findValuesAsText("name")).contains(name);
  }

  @Test
  @Tag("slow")
  @DisplayName("every described path responds according to its schema")
  void everyDescribedPathRespondsAccordingToItsSchema() {
    World world =
        mesh.world(
            WorldSpec.named("described").withProgram("sh", "-c", "echo hello; exec sleep 600"));
    Waiting.until("output", () -> get(path(world, "/ranks/0/log")).body().contains("hello"));
    if (OS.LINUX.isCurrentOs()) {
      Waiting.until(
          "usage", () -> json(get(path(world, "/usage"))).at("/measures/cpu/0").isNumber());
    }
    JsonNode api = json(get("/api/v1/openapi.json"));
    api.get("paths")
        .properties()
        .forEach(path -> {
          String real = path.getKey().replace("{world}", "described").replace("{rank}", "0");
          JsonNode content = content(path.getValue().get("get"), "200");
          if (content.has("application/json")) {
            HttpResponse<String> response = get(real);
            assertThat(response.statusCode()).as(real).isEqualTo(200);
            assertValid(api, content, response);
          } else {
            assertThat(content.fieldNames().next()).as(real).startsWith("text/");
          }
        });

    Waiting.get(world.stop());
    for (String path : List.of("", "/overview", "/ranks")) {
      JsonNode operation = api.get("paths").get("/api/v1/worlds/{world}" + path).get("get");
      assertValid(api, content(operation, "200"), get(path(world, path)));
    }
    JsonNode overview = api.get("paths").get("/api/v1/overview").get("get");
    Waiting.until(
        "the end",
        () -> json(get("/api/v1/overview")).get("finished").toString().contains("described"));
    assertValid(api, content(overview, "200"), get("/api/v1/overview"));
    HttpResponse<String> missing = get(path(world, "?id=other"));
    assertThat(missing.statusCode()).isEqualTo(404);
    assertThat(missing.body()).contains("no finished world has id other");
    assertValid(api, api.at("/components/responses/Problem/content"), missing);
  }

  @Test
  @DisplayName("serves a finished world by its id, also if its name is in use again")
  void servesAFinishedWorld() {
    String script = "[ $RANK = 0 ] && exec sleep 600; echo out; echo no data >&2; exit 3";
    World world =
        mesh.world(WorldSpec.named("over").withShape("slot=2").withProgram("sh", "-c", script));
    Waiting.until("the exit", () -> get(path(world, "/ranks/1")).body().contains("EXITED"));
    Waiting.get(world.stop());

    JsonNode finished = json(get(path(world, "/overview")));
    assertThat(finished.get("outcome").asText()).isEqualTo("FAILED");
    assertThat(finished.at("/hosts/0/states").asText()).isEqualTo("□×");
    assertThat(finished.get("exits").findValuesAsText("text"))
        .containsExactly("was stopped with its world", "exited with code 3");
    String id = "?id=" + finished.get("id").asText();
    assertThat(json(get(path(world, "/ranks/1/log" + id))).findValuesAsText("text"))
        .containsExactlyInAnyOrder("out", "no data");

    mesh.world(WorldSpec.named("over").withShape("slot=2"));
    assertThat(json(get(path(world, ""))).get("status").asText()).isEqualTo("LIVE");
    assertThat(json(get(path(world, "/ranks/1" + id))).get("health").asText()).isEqualTo("EXITED");
    assertThat(json(get(path(world, "/ranks/1/log" + id))).findValuesAsText("text"))
        .containsExactly("no data");
  }

  @Test
  @Tag("slow")
  @DisplayName("serves the usage and the timeline of a world, also after it has finished")
  @EnabledOnOs(OS.LINUX)
  void servesUsageAndTimeline() {
    World world =
        mesh.world(
            WorldSpec.named("used")
                .withShape("slot=2")
                .withProcsPerHost(2)
                .withProgram("sleep", "600"));
    Waiting.until(
        "usage", () -> json(get(path(world, "/usage"))).at("/measures/memory/0").isNumber());

    Waiting.untilAsserted( // a round that the host has missed has no values
        () ->
            assertThat(json(get(path(world, "/usage?slice=1"))).at("/measures/memory"))
                .extracting(JsonNode::isNumber)
                .containsExactly(false, true));
    Waiting.until(
        "usage", () -> json(get(path(world, "/ranks/1"))).at("/usage/memory").asLong() > 0);
    assertThat(get(path(world, "/usage?slice=2")).statusCode()).isEqualTo(400);
    assertThat(get(path(world, "/timeline?slice=2")).statusCode()).isEqualTo(400);
    assertThat(get("/api/v1/worlds/never/timeline").statusCode()).isEqualTo(404);

    Waiting.get(world.stop());

    Waiting.untilAsserted(() -> {
      JsonNode timeline = json(get(path(world, "/timeline")));
      assertThat(timeline.findValuesAsText("kind")).contains("WORLD", "START");
      assertThat(timeline.at("/series/memory/total")).anyMatch(total -> total.asLong() > 0);
      assertThat(json(get(path(world, "/usage"))).at("/measures/memory")).hasSize(2);
    });
  }

  @Test
  void aServiceWithGapsRespondsAccordingToItsSchema() {
    ServiceSpec<String> spec =
        ServiceSpec.of("gaps", "shard=2", String.class, _ -> Behaviors.ignore())
            .withReplicas(shard -> 1 + shard);
    Mesh.get(mesh.nodes().getFirst()).service(spec);
    Waiting.get(Mesh.get(mesh.system()).service("gaps", String.class));
    Waiting.until("the service", () -> get("/api/v1/worlds/gaps/ranks/1").statusCode() == 200);
    JsonNode api = json(get("/api/v1/openapi.json"));

    HttpResponse<String> world = get("/api/v1/worlds/gaps");

    assertValid(
        api, content(api.get("paths").get("/api/v1/worlds/{world}").get("get"), "200"), world);
    assertThat(json(world).get("size").asInt()).isEqualTo(3);
    assertThat(json(world).at("/service/shards/1/replicas/1/rank").asInt()).isEqualTo(3);
    assertThat(get("/api/v1/worlds/gaps/ranks/2").statusCode()).isEqualTo(404);
  }

  private static String path(World world, String rest) {
    return "/api/v1/worlds/" + world.id() + rest;
  }

  private static JsonNode content(JsonNode operation, String status) {
    return operation.get("responses").get(status).get("content");
  }

  private static void assertValid(JsonNode api, JsonNode content, HttpResponse<String> response) {
    String type = response.headers().firstValue("Content-Type").orElseThrow();
    ObjectNode schema = content.get(type).get("schema").deepCopy();
    schema.set("components", api.get("components"));
    assertThat(
            SchemaRegistry.withDefaultDialect(SpecificationVersion.DRAFT_2020_12)
                .getSchema(schema.toString())
                .validate(response.body(), InputFormat.JSON))
        .as(response.body())
        .isEmpty();
  }

  @Test
  @DisplayName("lists the ranks that are asked for, in pages")
  void listsRanksInPages() {
    World world = mesh.world("host=2,slot=4");
    mesh.kill(world, 5);
    String ranks = path(world, "/ranks");
    Waiting.until("loss", () -> ranks(ranks + "?state=EXITED").equals(List.of(5)));

    assertThat(ranks(ranks + "?slice=host=1")).containsExactly(4, 5, 6, 7);
    assertThat(ranks(ranks + "?state=exited")).containsExactly(5);
    assertProblem(400, ranks + "?state=dead", "parameter state: must be one of ");
    assertThat(ranks(ranks + "?state=ALIVE&limit=5")).containsExactly(0, 1, 2, 3, 4);
    assertThat(json(get(ranks + "?state=ALIVE&limit=5")).get("next").asInt()).isEqualTo(4);
    assertThat(ranks(ranks + "?state=ALIVE&limit=5&after=4")).containsExactly(6, 7);
    assertThat(json(get(ranks + "?state=ALIVE&limit=5&after=4")).get("next").isNull()).isTrue();
  }

  private List<Integer> ranks(String path) {
    List<Integer> ranks = new ArrayList<>();
    json(get(path)).get("ranks").forEach(rank -> ranks.add(rank.get("rank").asInt()));
    return ranks;
  }

  @Test
  @DisplayName("a problem starts with what is wrong and ends with what to do")
  void explainsProblems() {
    World world = mesh.world("slot=1");

    assertProblem(404, "/api/v1/worlds/nobody", "world nobody: does not exist; api/v1/worlds");
    assertProblem(404, path(world, "/ranks/1"), "[1]: does not exist; the shape is slot=1");
    assertProblem(400, path(world, "/ranks/one"), "rank one: must be a number in 0..");
    assertProblem(400, path(world, "/ranks?slice=gpu=0"), "gpu");
    assertProblem(
        400, path(world, "/ranks?limt=3"), "parameter limt: unknown; this path accepts [state");
    assertProblem(404, "/api/v2", "path: does not exist; api/v1/openapi.json lists the paths");
    HttpRequest post = request(path(world, "")).POST(BodyPublishers.noBody()).build();
    assertThat(send(post).headers().firstValue("Allow")).contains("GET");
  }

  private void assertProblem(int status, String path, String detail) {
    HttpResponse<String> response = get(path);
    assertThat(response.statusCode()).as(response.body()).isEqualTo(status);
    assertThat(response.headers().firstValue("Content-Type")).contains("application/problem+json");
    assertThat(json(response).get("detail").asText()).contains(detail);
  }

  @Test
  @Tag("slow")
  void sendsALargeDocumentInFull() {
    World world = mesh.world(WorldSpec.named("large").withShape("slot=600").withProcsPerHost(600));

    HttpResponse<String> response = get(path(world, ""));

    assertThat(response.body()).hasSizeGreaterThan(64 * 1024);
    assertThat(json(response).get("procs")).hasSize(600);
    Waiting.get(world.stop());
  }

  @Test
  void servesEveryFileOfThePage() {
    String[] files = new File("src/main/resources/io/rankmesh/http/page").list();

    assertThat(files)
        .isNotEmpty()
        .allSatisfy(file -> assertThat(get("/" + file).statusCode()).isEqualTo(200));
  }

  @Test
  @DisplayName("the page loads nothing from elsewhere and is not cached")
  void servesThePage() {
    HttpResponse<String> page = get("/");

    assertThat(page.body()).contains("<title>Rankmesh</title>");
    assertThat(page.headers().map())
        .containsEntry("content-type", List.of("text/html; charset=UTF-8"))
        .containsEntry("cache-control", List.of("no-store"))
        .containsEntry("x-content-type-options", List.of("nosniff"));
    assertThat(page.headers().firstValue("Content-Security-Policy").orElseThrow())
        .startsWith("default-src 'none'; script-src 'self'");
    assertThat(get("/page.js").headers().firstValue("Content-Type"))
        .contains("application/javascript; charset=UTF-8");
  }
}
