package io.rankmesh.benchmarks.links;

import io.rankmesh.internal.process.environment.JvmCommand;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Runs a {@link LinkNode} in a separate process. */
final class LinkJvm implements AutoCloseable {
  private static final List<String> OPTIONS = List.of("-Xms1g", "-Xmx1g", "-XX:+UseG1GC");
  private static final long PATIENCE_S = 180;
  private static final long END_S = 5;

  private final Process process;
  private final Writer commands;
  private final BufferedReader replies;
  private final String address;

  /**
   * @param peer address of the other JVM, or empty for the JVM that starts first
   */
  LinkJvm(Contestant contestant, Case sent, Optional<String> peer) throws IOException {
    JvmCommand jvm = JvmCommand.ofThisJvm(LinkNode.class.getName(), OPTIONS, Optional.empty());
    List<String> command = new ArrayList<>(jvm.command(List.of()));
    command.add(contestant.name());
    command.add(Integer.toString(sent.bytes()));
    command.add(Integer.toString(sent.senders()));
    peer.ifPresent(command::add);
    this.process =
        new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.INHERIT).start();
    this.commands = process.outputWriter(StandardCharsets.UTF_8);
    this.replies =
        new BufferedReader(new InputStreamReader(process.getInputStream(), StandardCharsets.UTF_8));
    this.address = reply();
  }

  String address() {
    return address;
  }

  String ask(String command) {
    try {
      commands.write(command + "\n");
      commands.flush();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return reply();
  }

  Usage usage() {
    return Usage.parse(ask(SenderSide.USAGE));
  }

  /** Waits for a time. Fails if the JVM exits during this time. */
  void goOnFor(Duration time) {
    try {
      process.onExit().get(time.toMillis(), TimeUnit.MILLISECONDS);
      throw new IllegalStateException("a JVM exited with " + process.exitValue());
    } catch (TimeoutException e) {
      // The JVM is still running, as expected.
    } catch (ExecutionException | InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }

  private String reply() {
    try {
      return CompletableFuture.supplyAsync(this::nextReply).get(PATIENCE_S, TimeUnit.SECONDS);
    } catch (ExecutionException | InterruptedException | TimeoutException e) {
      process.destroyForcibly();
      throw new IllegalStateException("no reply from JVM " + process.pid(), e);
    }
  }

  private String nextReply() {
    try {
      String line = replies.readLine();
      while (line != null && !line.startsWith(LinkNode.REPLY)) {
        line = replies.readLine();
      }
      if (line == null) {
        throw new IllegalStateException("JVM " + process.pid() + " exited");
      }
      return line.substring(LinkNode.REPLY.length());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Stops the JVM and waits until it has exited. */
  @Override
  public void close() throws IOException {
    try (commands;
        replies) {
      commands.close();
      if (!process.waitFor(END_S, TimeUnit.SECONDS)) {
        process.destroyForcibly().waitFor();
      }
    } catch (InterruptedException e) {
      process.destroyForcibly();
      Thread.currentThread().interrupt();
    }
  }
}
