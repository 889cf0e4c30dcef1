package io.rankmesh.it;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.source.tree.CompilationUnitTree;
import com.sun.source.tree.IdentifierTree;
import com.sun.source.tree.LambdaExpressionTree;
import com.sun.source.tree.MemberSelectTree;
import com.sun.source.tree.MethodInvocationTree;
import com.sun.source.tree.Tree;
import com.sun.source.util.JavacTask;
import com.sun.source.util.TreeScanner;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.tools.JavaCompiler;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A callback that gets the failure of a future must use it. Futures has the alternatives. */
class DroppedFailuresTest {
  private static final Pattern METHODS =
      Pattern.compile("(whenComplete|handle)(Async)?|pipeToSelf");

  @Test
  void noLibraryIgnoresAFailure() throws IOException {
    List<Path> sources = new ArrayList<>();
    try (Stream<Path> modules = Files.list(Path.of(".."))) {
      for (Path module : modules.filter(path -> path.toString().contains("mesh-")).toList()) {
        sources.addAll(sourcesIn(module.resolve("src/main/java")));
      }
    }

    assertThat(sources).anyMatch(file -> file.endsWith("ChildSupervisor.java"));
    assertThat(droppedIn(sources)).isEmpty();
  }

  @Test
  void findsACallbackThatIgnoresIt(@TempDir Path directory) throws IOException {
    Path source =
        Files.writeString(
            directory.resolve("A.java"),
            """
            class A { void run() {
              a.handle((value, failure) -> failure == null);
              context.pipeToSelf(a, (value, failure) -> new Done(value, other.failure));
            }}
            """);

    assertThat(droppedIn(List.of(source))).singleElement().asString().contains("pipeToSelf");
  }

  private static List<Path> sourcesIn(Path directory) throws IOException {
    try (Stream<Path> files = Files.exists(directory) ? Files.walk(directory) : Stream.empty()) {
      return files.filter(file -> file.toString().endsWith(".java")).toList();
    }
  }

  private static List<String> droppedIn(List<Path> sources) throws IOException {
    JavaCompiler javac = ToolProvider.getSystemJavaCompiler();
    List<String> found = new ArrayList<>();
    try (StandardJavaFileManager files = javac.getStandardFileManager(null, null, null)) {
      JavacTask task =
          (JavacTask)
              javac.getTask(
                  null, files, null, null, null, files.getJavaFileObjectsFromPaths(sources));
      for (CompilationUnitTree unit : task.parse()) {
        nodesOf(unit).stream()
            .filter(node -> node instanceof MethodInvocationTree call && dropsFailure(call))
            .forEach(call -> found.add(unit.getSourceFile().getName() + ": " + call));
      }
    }
    return found;
  }

  private static boolean dropsFailure(MethodInvocationTree call) {
    return call.getMethodSelect() instanceof MemberSelectTree method
        && METHODS.matcher(method.getIdentifier()).matches()
        && call.getArguments().stream()
            .anyMatch(
                argument -> argument instanceof LambdaExpressionTree code && ignoresSecond(code));
  }

  private static boolean ignoresSecond(LambdaExpressionTree callback) {
    return callback.getParameters().size() == 2
        && nodesOf(callback.getBody()).stream()
            .noneMatch(node ->
                node instanceof IdentifierTree used
                    && used.getName().equals(callback.getParameters().get(1).getName()));
  }

  private static List<Tree> nodesOf(Tree root) {
    List<Tree> nodes = new ArrayList<>();
    new TreeScanner<Void, Void>() {
      @Override
      public Void scan(Tree node, Void none) {
        nodes.add(node);
        return super.scan(node, none);
      }
    }.scan(root, null);
    return nodes;
  }
}
