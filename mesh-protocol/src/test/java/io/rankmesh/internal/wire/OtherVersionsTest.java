package io.rankmesh.internal.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.rankmesh.actor.FailureCause;
import io.rankmesh.actor.Status;
import io.rankmesh.admin.ActorInfo;
import io.rankmesh.admin.ProcExit;
import io.rankmesh.admin.ProcSnapshot;
import io.rankmesh.admin.WorldCause;
import io.rankmesh.internal.protocol.AskFailure;
import io.rankmesh.protocol.proc.IntrospectMessage.IntrospectReply;
import io.rankmesh.protocol.system.HostReport;
import io.rankmesh.protocol.system.SystemMessage;
import io.rankmesh.service.WaitReason;
import io.rankmesh.topology.ActorId;
import io.rankmesh.topology.Incarnation;
import io.rankmesh.topology.ProcId;
import io.rankmesh.topology.RankSet;
import java.io.NotSerializableException;
import java.lang.reflect.RecordComponent;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Messages from nodes of other versions, and broken messages. */
class OtherVersionsTest {
  private static final ProcSnapshot MESSAGE =
      new ProcSnapshot(
          ProcId.parse("train[3]"),
          new Incarnation(1, 2),
          4711,
          Duration.ofSeconds(7),
          1,
          0,
          List.of(
              new ActorInfo(
                  ActorId.parse("train[3].trainer[0]"),
                  "trainer",
                  new Status.Running(),
                  Optional.empty(),
                  Optional.empty(),
                  Instant.EPOCH)));

  private static final MeshWire wire = MeshWire.SHARED;

  static Stream<Arguments> components() {
    return ProtocolTypes.messages().stream()
        .flatMap(type -> Stream.of(type.getRecordComponents()))
        .map(component ->
            Arguments.of(
                ProtocolTypes.shortName(component.getDeclaringRecord()),
                component.getName(),
                component));
  }

  @Test
  @DisplayName("SY-7: unknown fields from newer nodes are ignored, even in nested records")
  void unknownFieldsAreTolerated() {
    ObjectNode tree = wire.tree(MESSAGE);
    tree.put("colour", "blue").putObject("more").put("depth", 2);
    tree.withObject("/incarnation").putArray("history").add(1);

    assertThat(wire.read(tree, ProcSnapshot.class)).isEqualTo(MESSAGE);
  }

  @Test
  @DisplayName("SY-7: unknown fields in a variant of a union are ignored, before or after its type")
  void unknownFieldsInAVariantAreTolerated() {
    IntrospectReply.ActorNode node =
        new IntrospectReply.ActorNode(
            new ActorInfo(
                ActorId.parse("train[3].trainer[0]"),
                "trainer",
                new Status.Failed("out of memory"),
                Optional.empty(),
                Optional.empty(),
                Instant.EPOCH));
    ObjectNode tree = wire.tree(node);
    ObjectNode status = tree.withObject("/info").putObject("status");
    status.put("colour", "blue").put("reason", "out of memory").put("@type", "status.failed");
    status.put("retries", 3);

    assertThat(wire.read(tree, IntrospectReply.ActorNode.class)).isEqualTo(node);
  }

  @Test
  @DisplayName("SY-7: an unknown message is refused, and the error contains its name")
  void unknownMessagesAreRefused() {
    assertThatThrownBy(() -> wire.read(wire.tree(MESSAGE), "system.teleport"))
        .isInstanceOf(NotSerializableException.class)
        .hasMessageContainingAll("system.teleport", "newer Rankmesh");
  }

  @Test
  @DisplayName("SY-7: unknown causes and reasons do not hide the rest of a message")
  void unknownCausesAreReadAsUnrecognized() {
    WorldCause unplaced = new WorldCause.Unplaced(RankSet.range(0, 1), WaitReason.NO_ROOM, true);
    ObjectNode reason = wire.tree(new SystemMessage.MarkFailed("id", unplaced));
    ObjectNode cause = reason.deepCopy();
    reason.withObject("/cause").put("reason", "NO_GPU");
    cause.withObject("/cause").put("@type", "world-cause.too-hot");
    ObjectNode failure = wire.tree(AskFailure.of(3, AskFailure.STOPPED));
    failure.withObject("/cause").put("@type", "failure.throttled");
    ProcId proc = ProcId.parse("train[3]");
    ProcExit hung = new ProcExit(new ProcExit.Outcome.Hung(), List.of("last words"));
    ObjectNode exit = wire.tree(new HostReport.ProcExited(proc, 1, hung));
    exit.withObject("/exit/outcome").put("@type", "exit.disk-full");

    assertThat(wire.read(reason, SystemMessage.MarkFailed.class))
        .extracting("cause")
        .isEqualTo(new WorldCause.Unplaced(RankSet.range(0, 1), WaitReason.UNRECOGNIZED, true));
    assertThat(wire.read(cause, SystemMessage.MarkFailed.class))
        .isEqualTo(new SystemMessage.MarkFailed("id", new WorldCause.Unrecognized()));
    assertThat(wire.read(failure, AskFailure.class))
        .isEqualTo(AskFailure.of(3, new FailureCause.Unrecognized()));
    assertThat(wire.read(exit, HostReport.ProcExited.class))
        .extracting("exit")
        .isEqualTo(new ProcExit(new ProcExit.Outcome.Unrecognized(), List.of("last words")));
  }

  @Test
  @DisplayName(
      "SY-7: an unknown variant that can't be ignored is refused, and the error contains its name")
  void unknownVariantsAreRefused() {
    SystemMessage.Stop stop = (SystemMessage.Stop) wire.samples(SystemMessage.Stop.class).get(0);
    ObjectNode tree = wire.tree(stop);
    tree.putObject("scope").put("@type", "HalfOfThem");

    assertThatThrownBy(() -> wire.read(tree, SystemMessage.Stop.class))
        .isInstanceOf(Exception.class)
        .hasMessageContaining("HalfOfThem");
  }

  @ParameterizedTest(name = "{0}.{1}")
  @MethodSource("components")
  void aNullOrMissingFieldIsRefusedUnlessItCanBeEmpty(
      String message, String field, RecordComponent component) {
    for (Object sample : wire.samples(component.getDeclaringRecord())) {
      ObjectNode tree = wire.tree(sample);
      refusesOrReadsEmpty(tree.putNull(field), component);
      tree.remove(field);
      refusesOrReadsEmpty(tree, component);
    }
  }

  private static void refusesOrReadsEmpty(ObjectNode tree, RecordComponent component) {
    Class<?> type = component.getDeclaringRecord();
    if (component.getType() == Optional.class) {
      assertThat(wire.read(tree, type)).extracting(component.getName()).isEqualTo(Optional.empty());
    } else {
      assertThatThrownBy(() -> wire.read(tree, type))
          .hasCauseInstanceOf(JsonMappingException.class)
          .hasMessageContaining(component.getName());
    }
  }

  static Stream<Arguments> wrongTypes() {
    return Stream.of(
        Arguments.of("pid", "a text", (Change) tree -> tree.put("pid", "4711")),
        Arguments.of("pid", "a fraction", (Change) tree -> tree.put("pid", 47.11)),
        Arguments.of("pid", "a boolean", (Change) tree -> tree.put("pid", true)),
        Arguments.of("proc", "a number", (Change) tree -> tree.put("proc", 3)),
        Arguments.of("proc", "malformed", (Change) tree -> tree.put("proc", "train[03]")),
        Arguments.of("proc", "a world", (Change) tree -> tree.put("proc", "train")),
        Arguments.of("incarnation", "a text", (Change) tree -> tree.put("incarnation", "1")),
        Arguments.of("actors", "an object", (Change) tree -> tree.putObject("actors")),
        Arguments.of("actors", "a number", (Change) tree -> tree.put("actors", 1)),
        Arguments.of(
            "actors", "a list of numbers", (Change) tree -> tree.putArray("actors").add(1)));
  }

  @Test
  void aNullInAListIsRefusedNamingTheField() {
    ObjectNode tree = wire.tree(MESSAGE);
    tree.putArray("actors").addNull();

    assertThatThrownBy(() -> wire.read(tree, ProcSnapshot.class))
        .hasCauseInstanceOf(JsonMappingException.class)
        .hasMessageContaining("null")
        .hasMessageContaining("actors");
  }

  /** A change to a serialized message, as a broken node would cause it. */
  interface Change {
    void to(ObjectNode tree);
  }

  @ParameterizedTest(name = "{0} is {1}")
  @MethodSource("wrongTypes")
  void aFieldOfAnotherTypeIsRefusedNamingIt(String field, String what, Change change) {
    ObjectNode tree = wire.tree(MESSAGE);
    change.to(tree);

    assertThatThrownBy(() -> wire.read(tree, ProcSnapshot.class))
        .hasCauseInstanceOf(JsonMappingException.class)
        .hasMessageContaining("[\"" + field + "\"]");
  }
}
