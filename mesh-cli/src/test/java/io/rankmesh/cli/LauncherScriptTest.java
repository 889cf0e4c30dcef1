package io.rankmesh.cli;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.internal.shell.JvmDefaults;
import io.rankmesh.internal.shell.JvmOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Generates the lines of bin/mesh with what the script must know before a JVM has started. */
class LauncherScriptTest {
  private static final Path SCRIPT = Path.of("src/main/distribution/bin/mesh");

  private static final String RENEW =
      "mvn test -pl mesh-cli -am -Dtest=LauncherScriptTest"
          + " -Dsurefire.failIfNoSpecifiedTests=false -Dcommands=renew";

  @Test
  void theScriptMatchesTheCode() throws IOException {
    String script = Files.readString(SCRIPT);
    script = assign(script, "run_flags", optionsOfRunWithoutAValue());
    script = assign(script, "jvm_variables", String.join(" ", JvmOptions.VARIABLES));
    script = assign(script, "agent", JvmOptions.AGENT_PREFIX);
    script = assign(script, "clashes", clashes());
    if ("renew".equals(System.getProperty("commands"))) {
      Files.writeString(SCRIPT, script);
    }

    assertThat(SCRIPT).as("the script is stale; renew it with `%s`", RENEW).hasContent(script);
  }

  private static String optionsOfRunWithoutAValue() {
    return Main.line().getSubcommands().get("run").getCommandSpec().options().stream()
        .filter(option -> option.arity().max() == 0 && !option.usageHelp() && !option.versionHelp())
        .flatMap(option -> Stream.of(option.names()))
        .sorted()
        .collect(joining(" "));
  }

  private static String clashes() {
    return JvmDefaults.RULES.stream()
        .map(rule -> String.join(",", rule.theirs()) + "/" + String.join(",", rule.ours()))
        .collect(joining("\n  "));
  }

  private static String assign(String script, String variable, String value) {
    assertThat(script).containsOnlyOnce("\n" + variable + "='");
    return script.replaceFirst(
        "(?m)^" + variable + "='[^']*'", Matcher.quoteReplacement(variable + "='" + value + "'"));
  }
}
