package io.rankmesh.it.tracing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertAll;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.rankmesh.it.RunningMesh;
import io.rankmesh.it.program.Distribution;
import io.rankmesh.it.program.Installation;
import io.rankmesh.it.program.Program;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Traces of the real OpenTelemetry Java agent, which prints its spans as JSON. */
@Tag("ecosystem")
class TracingIT {
  private static final String CLASS_PATH = System.getProperty("java.class.path");
  private static final String ALL_RIGHT = "right " + 2 * TracedCalls.CALLS;
  private static final int ERROR = 2;
  private static final List<String> AGENT = agent("opentelemetry-javaagent.jar");

  /** An operator's agent is often older than the application's API. */
  private static final List<String> OLD_AGENT = agent("old-opentelemetry-javaagent.jar");

  private static List<String> agent(String jar) {
    return List.of(
        "-javaagent:" + Path.of("target", jar).toAbsolutePath(),
        "-Dotel.traces.exporter=logging-otlp",
        "-Dotel.metrics.exporter=none",
        "-Dotel.logs.exporter=none");
  }

  @Test
  @DisplayName(
      "AM-13: handlers and continuations run in the caller's trace, with a span for each rank")
  void tracesAService() throws IOException {
    try (Program program = start(TracedService.class)) {
      assertThat(program.awaitExit()).isZero();

      List<JsonNode> spans = spans(program);
      assertAll(
          () -> assertThat(program.stdout().lines()).contains(ALL_RIGHT, "traced starts 0"),
          () ->
              assertThat(spans)
                  .map(span -> span.get("name").asText())
                  .as("the mesh's own requests, such as those of a job, have no spans")
                  .filteredOn(name -> !name.contains("witness"))
                  .containsOnly("call", "uneven", "throw", "job"));
      assertThat(named(spans, "ask witness Look")).hasSize(TracedCalls.CALLS);
      assertThat(named(spans, "witness Look")).hasSize(3 * TracedCalls.CALLS);

      JsonNode ask = named(spans, "ask witness Uneven").get(0);
      assertThat(ask.get("parentSpanId")).isEqualTo(named(spans, "uneven").get(0).get("spanId"));
      assertThat(ask.at("/status/message").asText()).contains("witness[2]", "corrupt");
      assertThat(ask.get("events")).map(TracingIT::rank).containsExactly(2);

      List<JsonNode> members = named(spans, "witness Uneven");
      assertThat(members).map(span -> span.get("parentSpanId")).containsOnly(ask.get("spanId"));
      assertThat(members)
          .filteredOn(span -> span.at("/status/code").asInt() == ERROR)
          .map(TracingIT::rank)
          .containsExactly(2);
      assertThat(members.stream().sorted(Comparator.comparing(TracingIT::end)))
          .map(TracingIT::rank)
          .as("the span of the slow rank lasts until its reply")
          .containsSubsequence(2, 1);
    }
  }

  @Test
  @DisplayName("AM-13: a host of the mesh command finds the API among the application's classes")
  void tracesActorsOnAHost() {
    String classes =
        Stream.concat(
                Stream.of(System.getProperty("mesh.testClasses")),
                Stream.of(CLASS_PATH.split(File.pathSeparator))
                    .filter(jar -> jar.contains("opentelemetry")))
            .collect(Collectors.joining(File.pathSeparator));
    try (Program system = Program.mesh("system", "--port=0")) {
      String seed = RunningMesh.addressOf("system", system);
      try (Program host =
              new Installation(Distribution.directory(), OLD_AGENT)
                  .start("host", "--seed", seed, "--classpath", classes);
          Program caller = start(TracedCalls.class, "-Dakka.cluster.seed-nodes.0=" + seed)) {
        assertThat(caller.awaitExit()).isZero();
        assertThat(caller.stdout().lines()).contains(ALL_RIGHT);
        host.stderr().awaitLine("witness Look");
      }
    }
  }

  private static Program start(Class<?> main, String... options) {
    List<String> command = new ArrayList<>();
    command.add(Distribution.javaHome().resolve("bin/java").toString());
    command.addAll(AGENT);
    command.addAll(Distribution.quickStart());
    command.addAll(List.of(options));
    command.addAll(List.of("-cp", CLASS_PATH, main.getName()));
    return Program.start(Path.of(""), Map.of(), command);
  }

  private static List<JsonNode> spans(Program program) throws IOException {
    List<JsonNode> spans = new ArrayList<>();
    for (String line : program.stderr().lines()) {
      if (line.contains("\"scopeSpans\"")) {
        JsonNode batch = new ObjectMapper().readTree(line.substring(line.indexOf('{')));
        batch.findValues("spans").forEach(some -> some.forEach(spans::add));
      }
    }
    return spans;
  }

  private static List<JsonNode> named(List<JsonNode> spans, String name) {
    return spans.stream().filter(span -> span.get("name").asText().equals(name)).toList();
  }

  private static long end(JsonNode span) {
    return span.get("endTimeUnixNano").asLong();
  }

  private static int rank(JsonNode spanOrEvent) {
    return spanOrEvent.get("attributes").findParents("key").stream()
        .filter(attribute -> attribute.get("key").asText().equals("mesh.rank"))
        .findFirst()
        .orElseThrow()
        .at("/value/intValue")
        .asInt();
  }
}
