package io.rankmesh.testkit;

import static io.rankmesh.testing.Waiting.get;
import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import io.rankmesh.Gathered;
import io.rankmesh.testing.Documentation;
import io.rankmesh.testing.Waiting;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class LibraryTest {
  private static final Map<String, String> DOCUMENTS =
      Map.of("a", "a pear", "b", "a plum", "c", "two pears", "d", "no pear", "e", "one more pear");

  @AutoClose("shutdownTestKit")
  private final ActorTestKit kit = ActorTestKit.create();

  private final Library library =
      new Library(TestActorMesh.of(kit, Library.spec(DOCUMENTS)).handle(), Waiting.LIMIT);

  private static List<String> texts(CompletableFuture<Gathered<Library.Texts>> result) {
    return get(result).valuesOrThrow().values().stream()
        .flatMap(it -> it.byId().values().stream())
        .toList();
  }

  @Test
  void theGuideShowsTheTestedCode() {
    Documentation.assertJavaIsPartOf(
        "docs/how-to/query-a-service.md",
        Path.of("src/test/java/io/rankmesh/testkit/Library.java"));
  }

  @Test
  void aSearchFetchesItsBestHits() {
    assertThat(texts(library.search("pear", "ann"))).containsOnly("a pear", "two pears", "no pear");
    assertThat(texts(library.search("quince", "ann"))).isEmpty();
  }

  @Test
  void aMultiGetFindsEachKey() {
    assertThat(texts(library.get(DOCUMENTS.keySet())))
        .containsExactlyInAnyOrderElementsOf(DOCUMENTS.values());
  }
}
