package io.rankmesh.it.program;

import io.rankmesh.testing.Waiting;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/** The output of a program on one stream, line by line. */
public final class Output {
  private final String name;
  private final List<String> lines = new ArrayList<>();
  private final Map<CompletableFuture<String>, Predicate<String>> waiting = new LinkedHashMap<>();
  private final CompletableFuture<Void> end = new CompletableFuture<>();

  private Output(String name) {
    this.name = name;
  }

  static Output of(String name, InputStream stream) {
    Output output = new Output(name);
    Thread thread = new Thread(() -> output.read(stream), name);
    thread.setDaemon(true);
    thread.start();
    return output;
  }

  /** Returns all lines so far. */
  public synchronized List<String> lines() {
    return List.copyOf(lines);
  }

  public String text() {
    return String.join("\n", lines());
  }

  /** Waits for the first line that contains {@code text}, which may already exist. */
  public String awaitLine(String text) {
    return Waiting.get(name + " has a line with \"" + text + "\"", line(text));
  }

  String name() {
    return name;
  }

  CompletableFuture<Void> end() {
    return end;
  }

  private synchronized CompletableFuture<String> line(String text) {
    Predicate<String> wanted = line -> line.contains(text);
    CompletableFuture<String> found = new CompletableFuture<>();
    lines.stream().filter(wanted).findFirst().ifPresent(found::complete);
    if (!found.isDone()) {
      waiting.put(found, wanted);
      end.thenRun(() ->
          found.completeExceptionally(
              new IllegalStateException(name + " ended without a line with \"" + text + "\"")));
    }
    return found;
  }

  private void read(InputStream stream) {
    try (BufferedReader reader =
        new BufferedReader(new InputStreamReader(stream, StandardCharsets.UTF_8))) {
      reader.lines().forEach(this::add);
    } catch (IOException | UncheckedIOException e) {
      add("(" + name + " can't be read: " + e + ")");
    } finally {
      end.complete(null);
    }
  }

  private void add(String line) {
    List<CompletableFuture<String>> found = new ArrayList<>();
    synchronized (this) {
      lines.add(line);
      waiting.forEach((future, wanted) -> {
        if (wanted.test(line)) {
          found.add(future);
        }
      });
      found.forEach(waiting::remove);
    }
    found.forEach(future -> future.complete(line));
  }
}
