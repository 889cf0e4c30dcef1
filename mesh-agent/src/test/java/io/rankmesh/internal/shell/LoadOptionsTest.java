package io.rankmesh.internal.shell;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class LoadOptionsTest {
  @Test
  void onlyOptionsThatCodeNeedsInOrderToLoadArePassedOn() {
    List<String> needed =
        List.of(
            "--enable-preview",
            "--add-modules=jdk.incubator.vector",
            "--add-opens=java.base/java.lang=ALL-UNNAMED");

    assertThat(LoadOptions.forClassPath(needed)).isEqualTo(needed);
    assertThat(LoadOptions.forClassPath(List.of("-Xmx1g", "-Da=b", "-javaagent:a.jar"))).isEmpty();
  }

  @Test
  void optionsForTheApplicationsModulesApplyToTheClassPath() {
    List<String> modular =
        List.of(
            "--module-path=mods",
            "--add-modules=app,java.sql,ALL-MODULE-PATH",
            "--add-exports=java.base/sun.nio.ch=app",
            "--add-opens=app/com.example=library",
            "--enable-native-access=app");

    assertThat(LoadOptions.forClassPath(modular))
        .containsExactly(
            "--add-modules=java.sql",
            "--add-exports=java.base/sun.nio.ch=ALL-UNNAMED",
            "--enable-native-access=ALL-UNNAMED");
  }
}
