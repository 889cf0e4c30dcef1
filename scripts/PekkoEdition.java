import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.file.StandardCopyOption.COPY_ATTRIBUTES;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Copies a checkout, and rewrites the names of Akka to those of Apache Pekko.
 *
 * <p>Usage: {@code java PekkoEdition.java CHECKOUT TARGET}. The target is replaced.
 */
public final class PekkoEdition {
  private static final String PEKKO = "1.7.1";
  private static final String PEKKO_HTTP = "1.4.2";
  private static final String PEKKO_MANAGEMENT = "1.2.1";
  private static final String PEKKO_JDBC = "1.1.1";

  /**
   * The release against which the libraries are compiled and tested, because some Maven mirrors
   * lack the BOM and the test kit of {@link #PEKKO}. The command contains {@link #PEKKO}.
   */
  private static final String PEKKO_BOM = "1.6.0";

  /**
   * The modules that the command raises above that BOM, besides those that its POM manages itself.
   */
  private static final String RAISED =
      Stream.of(
              "actor",
              "actor-typed",
              "cluster",
              "cluster-sharding",
              "cluster-sharding-typed",
              "cluster-tools",
              "cluster-typed",
              "coordination",
              "discovery",
              "persistence",
              "persistence-query",
              "persistence-typed",
              "pki",
              "protobuf-v3",
              "remote",
              "slf4j",
              "stream",
              "stream-typed")
          .map(
              """
              <dependency>
                <groupId>org.apache.pekko</groupId>
                <artifactId>pekko-%s_${scala.binary.version}</artifactId>
                <version>${pekko.version}</version>
              </dependency>
              """
                  ::formatted)
          .collect(Collectors.joining())
          .indent(6);

  /** Build output, and what generates or tests the edition from outside. */
  private static final Set<String> SKIPPED =
      Set.of("target", ".git", "PekkoEdition.java", "pekko-edition", "DependencyIT.java");

  private record Rule(String pattern, String replacement) {}

  /** Applied in this order, to the contents of text files and to file names. */
  private static final List<Rule> RULES =
      List.of(
          new Rule(
              "(<artifactId>|io\\.rankmesh:)(rankmesh|mesh-[a-z]+|benchmarks|integration-tests)",
              "$1$2-pekko"),
          new Rule("(/target/mesh-[a-z]+)(-\" \\+ VERSION)", "$1-pekko$2"),
          new Rule(
              "com\\.(typesafe|lightbend)\\.akka(\\.management|\\.discovery)?", "org.apache.pekko"),
          new Rule("\\b2\\.8\\.5\\b", PEKKO),
          new Rule(
              "(?s)(akka-bom_\\$\\{scala.binary.version}</artifactId>\\s*<version>)[^<]+(.*?</dependency>\\n)",
              "$1" + PEKKO_BOM + "$2" + Matcher.quoteReplacement(RAISED)),
          new Rule("(?s)(<mesh.test.jvm>.*?<akka\\.version>)[^<]+", "$1" + PEKKO_BOM),
          new Rule(
              "<mesh.module>io.rankmesh.cli</mesh.module>",
              "$0<akka.version>" + PEKKO + "</akka.version>"),
          new Rule("<mesh.test.jvm>", "$0-Dpekko.fail-mixed-versions=off "),
          new Rule("(<akka-http\\.version>)[^<]+", "$1" + PEKKO_HTTP),
          new Rule("(<akka-management\\.version>)[^<]+", "$1" + PEKKO_MANAGEMENT),
          new Rule("(<akka-persistence-jdbc\\.version>)[^<]+", "$1" + PEKKO_JDBC),
          new Rule(
              "akka\\.remote\\.testkit\\.", "akka.remote.transport.ThrottlerTransportAdapter\\$"),
          // The names of classes and loggers begin with org.apache. Those of settings do not.
          new Rule("\\bakka((\\.[a-z][a-z0-9]*)*\\.([A-Z*]|\\.\"))", "org.apache.pekko$1"),
          new Rule("(<logger name=\")akka", "$1org.apache.pekko"),
          new Rule("akka", "pekko"),
          new Rule("Akka", "Pekko"),
          new Rule("AKKA", "PEKKO"));

  private PekkoEdition() {}

  public static void main(String[] args) throws IOException {
    Path target = Path.of(args[1]);
    delete(target);
    copy(Path.of(args[0]), target);
  }

  private static void copy(Path from, Path to) throws IOException {
    if (Files.isDirectory(from)) {
      Files.createDirectories(to);
      try (Stream<Path> children = Files.list(from)) {
        for (Path child : children.toList()) {
          String name = child.getFileName().toString();
          if (!SKIPPED.contains(name)) {
            copy(child, to.resolve(rewrite(name)));
          }
        }
      }
    } else {
      Files.copy(from, to, COPY_ATTRIBUTES);
      String contents = Files.readString(from, ISO_8859_1); // keeps every byte
      if (contents.indexOf('\0') < 0) {
        Files.writeString(to, rewrite(contents), ISO_8859_1);
      }
    }
  }

  private static String rewrite(String text) {
    for (Rule rule : RULES) {
      text = text.replaceAll(rule.pattern(), rule.replacement());
    }
    return text;
  }

  private static void delete(Path directory) throws IOException {
    if (Files.exists(directory)) {
      try (Stream<Path> files = Files.walk(directory)) {
        for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
          Files.delete(file);
        }
      }
    }
  }
}
