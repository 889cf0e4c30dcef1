package io.rankmesh.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static picocli.CommandLine.Model.UsageMessageSpec.SECTION_KEY_EXIT_CODE_LIST;
import static picocli.CommandLine.Model.UsageMessageSpec.SECTION_KEY_EXIT_CODE_LIST_HEADING;
import static picocli.CommandLine.Model.UsageMessageSpec.SECTION_KEY_OPTION_LIST;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.Help;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** Generates docs/reference/commands.md from the help of all commands. */
class CommandReferenceTest {
  private static final Path PAGE = Path.of("../docs/reference/commands.md");

  private static final String RENEW =
      "mvn test -pl mesh-cli -am -Dtest=CommandReferenceTest"
          + " -Dsurefire.failIfNoSpecifiedTests=false -Dcommands=renew";

  private static final String HEAD =
      """
      <!-- Generated from the commands' help. Do not edit; run: %s -->

      # Commands

      `mesh COMMAND --help` prints the same text. [Concepts](concepts.md#names) has the syntax of slices.

      With `--json`, a command prints one line of JSON; `watch` and `logs` print one for each event or line.
      The [OpenAPI file] describes the documents of `world list`, `top`, `stacks`, `links` and `watch`.

      [OpenAPI file]: ../../mesh-http/src/main/resources/io/rankmesh/http/openapi.json

      %s
      ## Common options

      %s\
      """;

  private final CommandLine mesh = Main.line().setUsageHelpWidth(110);

  /** A command without options of its own. */
  private final CommandLine plain = mesh.getSubcommands().get("shutdown");

  @Test
  void thePageMatchesTheHelp() throws IOException {
    String page = page();
    if ("renew".equals(System.getProperty("commands"))) {
      Files.writeString(PAGE, page);
    }

    assertThat(PAGE).as("the page is stale; renew it with `%s`", RENEW).hasContent(page);
  }

  private String page() {
    Help common = new Help(plain.getCommandSpec(), Help.defaultColorScheme(Help.Ansi.OFF));
    String options = common.optionListExcludingGroups(optionsOf(plain.getCommandSpec()));
    StringBuilder page = new StringBuilder(HEAD.formatted(RENEW, usage(mesh), block(options)));
    mesh.getSubcommands().values().forEach(command -> append(command, page));
    return page.toString();
  }

  private void append(CommandLine command, StringBuilder page) {
    CommandSpec spec = command.getCommandSpec();
    if (spec.usageMessage().hidden() || spec.helpCommand()) {
      return;
    }
    boolean isOnlyAGroup = !spec.subcommands().isEmpty() && optionsOf(spec).isEmpty();
    if (!isOnlyAGroup) {
      omitCommonParts(command);
      page.append("\n## ").append(spec.qualifiedName()).append("\n\n").append(usage(command));
    }
    command.getSubcommands().values().forEach(subcommand -> append(subcommand, page));
  }

  /** Reduces the common options to their names, and omits the default exit codes. */
  private void omitCommonParts(CommandLine command) {
    Map<Boolean, List<OptionSpec>> byCommon =
        optionsOf(command.getCommandSpec()).stream()
            .collect(Collectors.partitioningBy(this::isCommon));
    String names =
        byCommon.get(true).stream()
            .map(OptionSpec::longestName)
            .sorted()
            .collect(Collectors.joining(" "));
    String common = names.isEmpty() ? "" : "Common options: " + names + "\n";
    Map<String, CommandLine.IHelpSectionRenderer> sections = command.getHelpSectionMap();
    sections.put(
        SECTION_KEY_OPTION_LIST,
        help -> help.optionListExcludingGroups(byCommon.get(false)) + common);
    if (exitCodesOf(command).equals(exitCodesOf(mesh))) {
      sections.remove(SECTION_KEY_EXIT_CODE_LIST_HEADING);
      sections.remove(SECTION_KEY_EXIT_CODE_LIST);
    }
  }

  private boolean isCommon(OptionSpec option) {
    OptionSpec common = plain.getCommandSpec().findOption(option.longestName());
    return common != null && List.of(common.description()).equals(List.of(option.description()));
  }

  private static List<OptionSpec> optionsOf(CommandSpec command) {
    return command.options().stream()
        .filter(option -> !option.usageHelp() && !option.versionHelp())
        .toList();
  }

  private static Map<String, String> exitCodesOf(CommandLine command) {
    return command.getCommandSpec().usageMessage().exitCodeList();
  }

  private static String usage(CommandLine command) {
    return block(command.getUsageMessage(Help.Ansi.OFF));
  }

  private static String block(String text) {
    return "```text\n" + text + "```\n";
  }
}
