package io.rankmesh.internal.settings;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class AddressesTest {
  @ParameterizedTest
  @CsvSource({
    "::1, [::1]",
    "[0:0:0:0:0:0:0:1], [::1]",
    "0::0, [::]",
    "FD00:00A0:0:0:0:0:0:0, [fd00:a0::]",
    "1::2:3:4:5:6:7, [1:0:2:3:4:5:6:7]",
    "0:0:1:0:0:2:3:4, [::1:0:0:2:3:4]",
    "1:0:0:2:0:0:0:3, [1:0:0:2::3]",
    "fe80:0::1%eth9, [fe80::1%eth9]",
    "::ffff:10.0.0.1, 10.0.0.1"
  })
  void anIpv6AddressHasOneForm(String given, String canonical) {
    assertThat(Addresses.host(given)).isEqualTo(canonical);
    assertThat(Addresses.node(given + ":7")).isEqualTo(canonical + ":7");
    assertThat(Addresses.node("akka://app@" + given + ":7"))
        .isEqualTo("akka://app@" + canonical + ":7");
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "Cafe:7", "10.0.0.1:7", "akka://mesh", "1:::2:7", "[1::2:3]"})
  void otherTextStaysAsItIs(String text) {
    assertThat(Addresses.host(text)).isEqualTo(text);
    assertThat(Addresses.node(text)).isEqualTo(text);
  }
}
