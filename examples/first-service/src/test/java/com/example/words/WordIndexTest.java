package com.example.words;

import static org.junit.jupiter.api.Assertions.assertEquals;

import akka.actor.typed.ActorSystem;
import io.rankmesh.testkit.MeshTest;
import io.rankmesh.testkit.TestMesh;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@MeshTest(hosts = 2)
class WordIndexTest {
  @Test
  void keepsAWordWhenAllNodesAreReplaced(TestMesh mesh, @TempDir Path directory) {
    List<ActorSystem<?>> oldNodes = mesh.nodes();
    oldNodes.forEach(node -> WordIndex.init(node, directory));
    WordIndex index = WordIndex.init(mesh.system(), directory);
    int rank = index.add("apple");

    WordIndex.init(mesh.join(), directory);
    oldNodes.forEach(mesh::leave);

    assertEquals(List.of("apple"), index.contents().get(rank).words());
  }
}
