package io.rankmesh.internal.shell;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.admin.Environment.Exec;
import java.nio.charset.Charset;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class NativeTextTest {
  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "US-ASCII", "ISO-8859-1", "EUC-KR"})
  void anyBytesSurviveTheTripFromALocaleToUtf8(String locale) {
    Charset charset = Charset.forName(locale);
    byte[] bytes = new byte[20_000];
    new Random(1).nextBytes(bytes);

    String text = NativeText.decode(bytes, charset);
    String portable = NativeText.decode(NativeText.encode(text, charset), UTF_8);

    assertThat(UTF_8.newEncoder().canEncode(portable)).as("it can be sent").isTrue();
    assertThat(NativeText.encode(portable, UTF_8)).isEqualTo(bytes);
  }

  @Test
  void aCharacterThatLooksLikeAnEscapeKeepsItsBytes() {
    byte[] bytes = ("größe " + Character.toString(Exec.RAW_BYTE + 'a')).getBytes(UTF_8);

    String text = NativeText.decode(bytes, UTF_8);

    assertThat(text).startsWith("größe ");
    assertThat(NativeText.encode(text, UTF_8)).isEqualTo(bytes);
  }
}
