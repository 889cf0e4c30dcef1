package io.rankmesh.internal.wire;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.RecordComponent;
import java.util.Arrays;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * The {@code "type"} property, which names the record of a union. Only unions inside a message need
 * it, because the manifest contains the full class name of the message.
 */
class UnionsOnTheWireTest {
  static Stream<Arguments> unions() {
    return ProtocolTypes.unions().stream()
        .map(union -> Arguments.of(ProtocolTypes.shortName(union), union));
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("unions")
  void noTwoVariantsOfAUnionShareASimpleName(String name, Class<?> union) {
    assertThat(ProtocolTypes.variants(union))
        .extracting(Class::getSimpleName)
        .isNotEmpty()
        .doesNotHaveDuplicates();
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("unions")
  void everyVariantOfAUnionIsARecordWithoutAComponentNamedType(String name, Class<?> union) {
    assertThat(ProtocolTypes.variants(union))
        .allMatch(Class::isRecord)
        .flatExtracting(variant -> Arrays.asList(variant.getRecordComponents()))
        .extracting(RecordComponent::getName)
        .doesNotContain("type");
  }
}
