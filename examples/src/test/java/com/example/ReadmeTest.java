package com.example;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.rankmesh.testing.Documentation;
import io.rankmesh.testing.ReservedPorts;
import io.rankmesh.testing.Waiting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/** The samples of the README. GreeterIT runs its project, and HostileSiteIT its job. */
class ReadmeTest {
  private static final Path PROJECT = Path.of("greeter/src");

  @Test
  void showsTheExamplesInFull() throws IOException {
    assertThat(Documentation.blocks("README.md", "java"))
        .containsExactly(
            Files.readString(PROJECT.resolve("main/java/com/example/Greeter.java")),
            Files.readString(PROJECT.resolve("test/java/com/example/GreeterTest.java")),
            Files.readString(Path.of("sum/src/Sum.java")));
    assertThat(Documentation.blocks("README.md", "hocon"))
        .containsExactly(
            Files.readString(PROJECT.resolve("main/resources/application.conf")),
            Files.readString(PROJECT.resolve("main/resources/bootstrap.conf")));
  }

  @Test
  void anApplicationWithItsSettingsGreetsFromEveryRank() {
    String settings = Documentation.blocks("README.md", "hocon").getFirst();
    Config config =
        ConfigFactory.parseString(
            """
            include required(classpath("long-timeouts.conf"))
            akka.actor.testkit.typed.default-timeout = 2m
            """
                + settings.replace("2551", Integer.toString(ReservedPorts.next())));
    ActorTestKit application = ActorTestKit.create("greeter", ConfigFactory.load(config));
    try {
      var greetings =
          Greeter.init(application.system())
              .ask(String.class, replyTo -> new Greeter.Greet("Ann", replyTo));

      assertThat(Waiting.get(greetings.gather()).valuesOrThrow().values())
          .containsExactly(
              "Hello Ann from rank 0", "Hello Ann from rank 1", "Hello Ann from rank 2");
    } finally {
      application.system().terminate();
      Waiting.get(application.system().getWhenTerminated());
    }
  }
}
