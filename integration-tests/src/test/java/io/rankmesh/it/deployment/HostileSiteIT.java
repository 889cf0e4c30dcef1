package io.rankmesh.it.deployment;

import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.it.program.Program;
import io.rankmesh.testing.Documentation;
import java.io.IOException;
import java.nio.file.Files;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A mesh on a {@link Site}. To test another setting of a site, add it to {@code site/enter.sh}. */
@Tag("ecosystem")
class HostileSiteIT {
  private static final String WAITING_JOB =
      "echo 43 >result; sleep 3600 & echo started; until [ -e ~/go ]; do sleep 0.1; done; cat data result";

  @Test
  @DisplayName("SY-13, HA-38: the README's cluster and a job with files work on a hostile site")
  void runsTheClusterOfTheReadme() throws IOException {
    try (Site site = new Site("head", "h1", "h2", "login")) {
      Files.writeString(
          site.home().resolve("Sum.java"), Documentation.blocks("README.md", "java").getLast());
      String seed = " --seed " + site.addressOf("head") + ":25520";
      Files.writeString(site.home().resolve("data"), "42\n");
      site.run("head", "mesh version"); // creates the class data archive
      site.start("head", "mesh system").stdout().awaitLine("is up at");
      Program host = site.start("h1", "mesh host" + seed);
      String hostPid = host.stdout().awaitLine("is up at").replaceAll(".* ", "");
      Program job =
          site.start("h1", "mesh run" + seed + " --file data -- sh -c '" + WAITING_JOB + "'");
      job.stdout().awaitLine("| started");

      try (Program hidden = site.start("h2", "mesh host --bind h2" + seed)) {
        hidden.stderr().awaitLine("h2 resolves to the loopback address 127.0.1.1");
      }
      exitWithoutThreads(site, seed, host, hostPid);
      site.start("h2", "mesh host" + seed).stdout().awaitLine("is up at");

      assertThat(site.run("login", "mesh run" + seed + " Sum.java")).contains("[6, 6, 6, 6]");
      Files.createFile(site.home().resolve("go"));
      assertThat(job.awaitExit()).isZero();
      assertThat(job.stdout().text()).contains("[0] | 42", "[0] | 43");
      site.run("h1", "mesh shutdown" + seed);
      assertThat(host.awaitExit()).isZero();
    }
  }

  /** Lets a rank exit while its host can start neither a thread nor a process. */
  private static void exitWithoutThreads(Site site, String seed, Program host, String hostPid) {
    Program brief =
        site.start("h1", "mesh run" + seed + " -- sh -c 'echo pid $$; exec sleep 3600'");
    String rank = brief.stdout().awaitLine("| pid").replaceAll(".* ", "");

    site.run("h1", "prlimit --nproc=1: --pid " + hostPid + " && kill " + rank);
    host.stderr().awaitLine("waits for a thread");
    site.run("h1", "prlimit --nproc=$(ulimit -Hp): --pid " + hostPid);

    assertThat(brief.awaitExit()).isEqualTo(128 + 15);
  }
}
