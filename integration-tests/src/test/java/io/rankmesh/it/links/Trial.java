package io.rankmesh.it.links;

import io.rankmesh.it.program.Program;
import io.rankmesh.it.program.Signal;
import io.rankmesh.testing.ReservedPorts;
import io.rankmesh.testing.Waiting;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * A sender that does not wait for outcomes and a receiver, in separate processes, and the outcomes
 * of their messages. A test causes a fault when messages arrive, ends it when messages are
 * returned, and reads the outcomes when messages arrive again. The test does not depend on the
 * speed of the machine.
 */
final class Trial implements AutoCloseable {
  /** The number of arrived messages after which the connection counts as working. */
  private static final int FLOW = 2_000;

  private static final int PER_SECOND = Integer.getInteger("mesh.trial.per-second", 5_000);
  private static final int FILLER = Integer.getInteger("mesh.trial.filler", 100);

  private final Path directory;
  private final OutcomeFile begun;
  private final OutcomeFile returned;
  private final List<String> options = new ArrayList<>(List.of("-Xmx256m"));
  private final Place receiverPlace;
  private final List<Program> programs = new ArrayList<>();
  private final Program sender;
  private Program receiver;
  private int pauses;

  /**
   * The location of a process.
   *
   * @param before the prefix of its command
   */
  record Place(List<String> before, String host) {
    static final Place HERE = new Place(List.of(), "127.0.0.1");
  }

  /** Starts both processes. Messages arrive when this constructor returns. */
  Trial(Path directory, Place receiverPlace, Place senderPlace, String... settings) {
    this.directory = directory;
    this.begun = OutcomeFile.open(directory.resolve(TrialNode.BEGUN));
    this.returned = OutcomeFile.open(directory.resolve(TrialNode.RETURNED));
    this.receiverPlace = receiverPlace;
    for (String setting : settings) {
      options.add("-D" + setting);
    }
    String receiverAddress = address(receiverPlace);
    startReceiver(receiverAddress);
    sender =
        run(
            senderPlace,
            "sender",
            address(senderPlace),
            receiverAddress,
            Integer.toString(PER_SECOND),
            Integer.toString(FILLER));
    sender.stdout().awaitLine("sender is up");
    awaitFlow();
  }

  private void startReceiver(String address) {
    receiver = run(receiverPlace, "receiver", address);
    receiver.stdout().awaitLine("receiver is up");
  }

  private Program run(Place place, String role, String address, String... more) {
    List<String> arguments = new ArrayList<>(List.of(role, address, directory.toString()));
    arguments.addAll(List.of(more));
    Program program =
        Program.ofTests(place.before(), TrialNode.class, options, arguments.toArray(String[]::new));
    programs.add(program);
    return program;
  }

  Program receiver() {
    return receiver;
  }

  Program sender() {
    return sender;
  }

  /** Starts another receiver at the address of the one that has ended. */
  void restartReceiver() {
    receiver.awaitExit();
    String up = receiver.stdout().awaitLine("receiver is up");
    startReceiver(up.replaceAll(".*@", ""));
  }

  /** Waits until enough further messages have arrived. */
  void awaitFlow() {
    awaitArrivals(FLOW);
  }

  /** Waits until this many further messages have arrived. */
  void awaitArrivals(int count) {
    long enough = begun.count(Outcome.BEGUN) + count;
    Waiting.until("a flow of messages", () -> begun.count(Outcome.BEGUN) >= enough);
  }

  /**
   * Sends one large message, which the small ones follow.
   *
   * @param before runs when all earlier messages have an outcome, and nothing else is sent
   * @return the number of the message
   */
  int sendLarge(int bytes, Runnable before) {
    String pause = "pause " + ++pauses;
    sender.type(pause + "\n");
    String number = sender.stdout().awaitLine(pause + ": ").replaceAll(".*: ", "");
    before.run();
    sender.type(bytes + "\n");
    return Integer.parseInt(number);
  }

  /** Waits until this message has arrived or was returned, and returns the outcome. */
  Outcome awaitOutcome(int number) {
    return Waiting.present(
        "the outcome of message " + number,
        () ->
            Stream.of(begun.read(number), returned.read(number))
                .filter(entry -> entry.times() > 0)
                .map(OutcomeFile.Entry::last)
                .findFirst());
  }

  /** Waits until messages are returned because the receiver does not answer. */
  void awaitReturns() {
    long before = lost();
    Waiting.until("returned messages", () -> lost() > before);
  }

  private long lost() {
    return returned.count(Outcome.NOT_DELIVERED) + returned.count(Outcome.UNKNOWN);
  }

  /** Pauses a process for the time in one of its settings. */
  static void pause(Program program, Duration time) {
    program.send(Signal.STOP);
    long start = System.nanoTime();
    Waiting.until("the end of a pause", () -> System.nanoTime() - start > time.toNanos());
    program.send(Signal.CONT);
  }

  /** Waits until messages arrive, stops the sender, and returns the outcomes of all messages. */
  Account account() {
    awaitFlow();
    sender.closeInput();
    String count = sender.stdout().awaitLine("all have an outcome: ").replaceAll(".*: ", "");
    return Account.of(directory, Integer.parseInt(count));
  }

  private static String address(Place place) {
    return place.host() + ":" + ReservedPorts.next();
  }

  @Override
  public void close() {
    programs.forEach(Program::close);
  }
}
