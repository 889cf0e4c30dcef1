package io.rankmesh.it.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.typed.ActorRef;
import com.fasterxml.jackson.annotation.JsonEnumDefaultValue;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonTypeName;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.rankmesh.internal.protocol.Since;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Which later forms of a small protocol the build accepts. */
class CompatibilityTest {
  @JsonTypeName("stop")
  record Stop(String world) {}

  @JsonTypeName("stop")
  record RenamedInJava(@JsonProperty("world") String name) {}

  @JsonTypeName("stop")
  record WithOptional(String world, Optional<Mode> mode) {}

  @JsonTypeName("stop")
  record WithRequired(String world, boolean isForced) {}

  @JsonTypeName("stop")
  record WithRenamedProperty(String name) {}

  @JsonTypeName("stop")
  record WithOtherType(List<String> world) {}

  @JsonTypeName("stop")
  record WithPropertyMadeOptional(Optional<String> world) {}

  @JsonTypeName("stop")
  record WithoutProperty() {}

  @JsonTypeName("halt")
  record RenamedOnTheWire(String world) {}

  @JsonTypeName("stored.term")
  record Term(long epoch) {}

  @JsonTypeName("stored.term")
  record TermWithOptional(long epoch, Optional<String> note) {}

  @JsonTypeName("mode")
  enum Mode {
    SOFT
  }

  @JsonTypeName("mode")
  enum MoreModes {
    SOFT,
    HARD
  }

  @JsonTypeName("mode")
  enum GatedModes {
    SOFT,
    @Since(1)
    HARD
  }

  @JsonTypeName("reason")
  enum Reason {
    @JsonEnumDefaultValue
    OTHER
  }

  @JsonTypeName("reason")
  enum MoreReasons {
    @JsonEnumDefaultValue
    OTHER,
    FULL
  }

  @JsonTypeName("ask")
  record Ask(ActorRef<Reply> replyTo) {}

  @JsonTypeName("reply")
  sealed interface Reply {}

  @JsonTypeName("ask")
  record LaterAsk(ActorRef<LaterReply> replyTo) {}

  @JsonTypeName("reply")
  sealed interface LaterReply {}

  @JsonTypeName("yes")
  record Yes() implements Reply, LaterReply {}

  @JsonTypeName("maybe")
  record Maybe() implements LaterReply {}

  private static Set<String> listing(int revision, Class<?>... messages) {
    ProtocolListing listing = new ProtocolListing(new ObjectMapper());
    List.of(messages).forEach(message -> listing.add(message, "message"));
    listing.lines().add("REVISION " + revision);
    return listing.lines();
  }

  private static List<String> violations(Class<?> before, Set<String> now) {
    return new Compatibility(listing(0, before)).violations(now);
  }

  @Test
  void javaNamesAreNotListed() {
    assertThat(listing(0, RenamedInJava.class)).isEqualTo(listing(0, Stop.class));
  }

  @Test
  @DisplayName("SY-15: an optional property, a message and a variant with a fallback may be added")
  void acceptsAdditions() {
    assertThat(violations(Stop.class, listing(0, WithOptional.class, Ask.class))).isEmpty();
    assertThat(violations(Reason.class, listing(0, MoreReasons.class))).isEmpty();
  }

  @ParameterizedTest
  @DisplayName("SY-15: a change that one of two versions could not read is refused")
  @ValueSource(
      classes = {
        WithRequired.class,
        WithRenamedProperty.class,
        WithOtherType.class,
        WithPropertyMadeOptional.class,
        WithoutProperty.class,
        RenamedOnTheWire.class
      })
  void refusesOtherChanges(Class<?> later) {
    assertThat(violations(Stop.class, listing(0, later))).isNotEmpty();
  }

  @Test
  @DisplayName("SY-15: a record that nodes compare gains no property, not even an optional one")
  void refusesAPropertyOfAnIdentifier() {
    assertThat(violations(Term.class, listing(0, TermWithOptional.class)))
        .singleElement()
        .asString()
        .contains("note");
  }

  @Test
  void eachIdentifierIsARecordOfTheBaseline() throws IOException {
    assertThat(Baseline.read().listing())
        .containsAll(Compatibility.IDENTIFIERS.stream().map(name -> name + " record").toList());
  }

  @Test
  void refusesANewKindOfReply() {
    assertThat(violations(Ask.class, listing(0, LaterAsk.class)))
        .singleElement()
        .asString()
        .contains("maybe");
  }

  @Test
  void aVariantWithoutAFallbackNeedsANewRevision() {
    assertThat(violations(Mode.class, listing(1, MoreModes.class))).hasSize(1);
    assertThat(violations(Mode.class, listing(0, GatedModes.class))).hasSize(1);
    assertThat(violations(Mode.class, listing(1, GatedModes.class))).isEmpty();
  }
}
