package io.rankmesh.cli.options;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

class ArgumentsTest {
  @ParameterizedTest
  @CsvSource({"5s, 5000", "300ms, 300", "2m, 120000", "24h, 86400000"})
  void readsATimeWithItsUnit(String text, long millis) {
    assertThat(Arguments.duration(text)).isEqualTo(Duration.ofMillis(millis));
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "5", "s", "-1s", "1,5s", "5d", "0s", "25h", "999999999m"})
  void refusesAnInvalidTime(String text) {
    assertRefused(Arguments::duration, text, "must be .*, was " + text);
  }

  @ParameterizedTest
  @CsvSource({"0, 0", "1, 1", "25520, 25520", "00080, 80", "65535, 65535"})
  void readsAPort(String text, int port) {
    assertThat(new Arguments.Port().convert(text)).isEqualTo(port);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "-1", "+1", "65536", "99999", "9999999999", "http", "٣"})
  void refusesAnInvalidPort(String text) {
    assertRefused(new Arguments.Port(), text, "must be in 0..65535, was .*");
  }

  @Test
  void refusesAFraction() {
    assertRefused(new Arguments.Port(), "1.5", "must be a whole number, was 1.5");
    assertRefused(new Arguments.Count(), "1.5", "must be a whole number, was 1.5");
  }

  @ParameterizedTest
  @ValueSource(strings = {"0", "-1", "x", "", "9999999999"})
  void refusesACountBelowOne(String text) {
    assertRefused(new Arguments.Count(), text, "must be at least 1, was " + text);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "akka://mesh@127.0.0.1:25520",
        "akka://mesh@host.example.org:1",
        "akka://mesh@[::1]:65535"
      })
  void readsTheAddressOfANode(String address) {
    assertThat(new Arguments.Seeds().convert(address)).isEqualTo(address);
  }

  @ParameterizedTest
  @ValueSource(strings = {"127.0.0.1:25520", "host.example.org:1", "[::1]:65535"})
  void addsTheNameOfTheMeshToAHostAndPort(String address) {
    assertThat(new Arguments.Seeds().convert(address)).isEqualTo("akka://mesh@" + address);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        ",",
        "25520",
        "127.0.0.1:",
        "127.0.0.1.25520",
        "akka://mesh",
        "akka://mesh@:25520",
        "akka://-@127.0.0.1:25520",
        "akka.tcp://mesh@127.0.0.1:25520",
        "akka://mesh@127.0.0.1:25520/user",
        "akka://mesh@127.0.0.1:0",
        "akka://mesh@127.0.0.1:65536",
        "akka://mesh@two words:25520"
      })
  void refusesAnAddressThatCanNotBelongToAMesh(String address) {
    assertRefused(
        new Arguments.Seeds(),
        address,
        "must look like 127.0.0.1:25520 or akka://mesh@127.0.0.1:25520, was \\Q" + address + "\\E");
  }

  private static void assertRefused(ITypeConverter<?> converter, String text, String message) {
    assertThatThrownBy(() -> converter.convert(text))
        .isInstanceOf(TypeConversionException.class)
        .hasMessageMatching(message);
  }
}
