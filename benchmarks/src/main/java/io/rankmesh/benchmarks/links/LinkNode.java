package io.rankmesh.benchmarks.links;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/**
 * One of the two JVMs of a measurement. Its arguments are the contestant, the size of a record, the
 * number of senders and, in the sending JVM, the address of the receiving JVM. It prints its
 * address. Then it executes each line of standard input as a command and prints a reply that starts
 * with {@value #REPLY}. It exits when standard input is closed.
 */
public final class LinkNode {
  static final String REPLY = "> ";

  private LinkNode() {}

  /** Runs the node until standard input is closed. */
  public static void main(String[] args) {
    try {
      run(args);
      Runtime.getRuntime().halt(0);
    } catch (Exception e) {
      e.printStackTrace();
      Runtime.getRuntime().halt(1);
    }
  }

  private static void run(String... args) throws Exception {
    Case sent = new Case(Integer.parseInt(args[1]), Integer.parseInt(args[2]));
    Optional<String> peer = args.length > 3 ? Optional.of(args[3]) : Optional.empty();
    Link link = Contestant.valueOf(args[0]).open(peer);
    PrintStream out = new PrintStream(System.out, true, StandardCharsets.UTF_8);
    out.println(REPLY + link.system().address());
    link.awaitReady();
    replyToAll(peer.isEmpty() ? new ReceiverSide(link, sent) : new SenderSide(link, sent), out);
  }

  /**
   * Executes the commands in a separate thread, so that this thread detects the end of the parent
   * process at any time.
   */
  private static void replyToAll(Side side, PrintStream out) {
    try (BufferedReader lines =
        new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8))) {
      ExecutorService worker = Executors.newSingleThreadExecutor();
      for (String line = lines.readLine(); line != null; line = lines.readLine()) {
        String[] words = line.split(" ");
        worker.execute(() -> reply(side, words, out));
      }
    } catch (IOException e) {
      // The pipe is broken. This is treated as the end of the parent process.
    }
  }

  private static void reply(Side side, String[] words, PrintStream out) {
    try {
      out.println(REPLY + side.reply(words));
    } catch (Exception e) {
      e.printStackTrace();
      Runtime.getRuntime().halt(1);
    }
  }
}
