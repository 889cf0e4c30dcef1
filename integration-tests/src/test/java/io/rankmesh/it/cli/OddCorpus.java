package io.rankmesh.it.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Random;

/**
 * Files with unusual names and contents, and their word counts by a shell. It also creates the
 * files, because it can use any bytes in a name, regardless of this JVM's locale.
 */
final class OddCorpus {
  private static final long SEED = 20261121;
  private static final int MANY_WORDS = 200_000;

  private static final String FILES =
      """
      mkdir -p 'sub/deeper/deepest' 'a directory' .git/objects vendored/.git .hidden-directory
      printf 'One two  three\\tfour\\n\\n{five} one, 1\\n' >plain.txt
      printf 'crlf one\\r\\ncrlf two\\r\\n' >crlf.txt
      printf 'no newline at the end' >sub/unended.md
      printf 'this one neither' >sub/deeper/deepest/unended-too.md
      : >empty.txt
      printf ' \\n\\t \\r\\f\\v' >only-white-space.txt
      printf 'spaces in the name\\n' >'a directory/a file of words.txt'
      printf 'a name with a euro\\n' >"$(printf 'K\\303\\266ln \\342\\202\\254.txt')"
      printf 'a name that is no UTF-8\\n' >"$(printf 'latin-\\351\\377.txt')"
      printf 'words \\377\\376 \\351t\\351 \\200 end\\n' >not-utf-8.txt
      printf 'dashes\\n' >-w.txt
      printf 'deeply hidden words\\n' >.hidden-directory/.file.txt
      printf 'import code;\\n' >Code.java
      printf 'not to be counted\\n' >.git/objects/text.txt
      printf 'nor this one\\n' >vendored/.git/config.txt
      printf 'but this one\\n' >vendored/file.txt
      ln -s plain.txt link-to-a-file.txt
      ln -s sub link-to-a-directory
      ln -s .. sub/link-to-a-loop
      ln -s nowhere link-to-nothing.txt
      mkfifo pipe.txt
      """;

  /** Finds only the documents in UTF-8, each through a filter. */
  private static final String FIND =
      "find . -name .git -prune -o -type f ! -name not-utf-8.txt ! -name Code.java -exec %s {} \\;";

  /** Prints one word per line. */
  private static final String WORDS =
      FIND.formatted("sh -c 'tr -cs A-Za-z \"[\\n*]\" <\"$0\"; echo'") + " | tr A-Z a-z | grep .";

  private final Path root;

  private OddCorpus(Path root) {
    this.root = root;
  }

  static OddCorpus in(Path root) throws IOException {
    OddCorpus corpus = new OddCorpus(root);
    corpus.shell(FILES);
    Random random = new Random(SEED);
    StringBuilder text = new StringBuilder();
    for (int i = 0; i < MANY_WORDS; i++) {
      text.append(Integer.toString(random.nextInt(MANY_WORDS), 36))
          .append(i % 11 == 0 ? '\n' : ' ');
    }
    Files.writeString(root.resolve("many-words.txt"), text);
    return corpus;
  }

  Path root() {
    return root;
  }

  long words() throws IOException {
    return number(WORDS + " | wc -l");
  }

  long distinct() throws IOException {
    return number(WORDS + " | sort -u | wc -l");
  }

  long files() throws IOException {
    return number(FIND.formatted("echo x") + " | wc -l");
  }

  private long number(String script) throws IOException {
    return Long.parseLong(shell(script).strip());
  }

  private String shell(String script) throws IOException {
    ProcessBuilder builder =
        new ProcessBuilder("sh", "-euc", script)
            .directory(root.toFile())
            .redirectError(ProcessBuilder.Redirect.INHERIT);
    builder.environment().put("LC_ALL", "C");
    Process process = builder.start();
    String said = new String(process.getInputStream().readAllBytes());
    assertThat(process.onExit().join().exitValue()).as(script).isZero();
    return said;
  }
}
