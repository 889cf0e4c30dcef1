package io.rankmesh.cli;

import picocli.CommandLine.Command;
import picocli.CommandLine.ScopeType;

/** The {@code mesh} command without its subcommands, which inherit these attributes. */
@Command(
    name = "mesh",
    description = "Ranked worlds of processes for Akka.",
    scope = ScopeType.INHERIT,
    abbreviateSynopsis = true,
    mixinStandardHelpOptions = true,
    versionProvider = Main.Versions.class,
    exitCodeListHeading = "%nExit codes:%n",
    exitCodeList = {
      "0:The command succeeded.",
      "1:The command failed; stderr has the cause.",
      "2:The command line is invalid."
    })
class RootCommand {}
