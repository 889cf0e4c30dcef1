package io.rankmesh.it.links;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorRefResolver;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Behaviors;
import com.typesafe.config.ConfigFactory;
import io.rankmesh.actor.Undeliverable;
import io.rankmesh.agent.ProcAgent;
import io.rankmesh.chaos.workload.Blob;
import io.rankmesh.internal.diagnostics.LinkStats;
import io.rankmesh.internal.launch.NodeConfig;
import io.rankmesh.internal.link.Links;
import io.rankmesh.internal.proc.ActorTypes;
import io.rankmesh.internal.proc.ProcMode;
import io.rankmesh.internal.proc.ProcSettings;
import io.rankmesh.internal.proc.ProcSetup;
import io.rankmesh.internal.proc.lifecycle.LocalProc;
import io.rankmesh.internal.proc.lifecycle.LocalProcs;
import io.rankmesh.internal.settings.Addresses;
import io.rankmesh.internal.settings.MeshProps;
import io.rankmesh.internal.time.AwakeClock;
import io.rankmesh.internal.time.WallClock;
import io.rankmesh.protocol.host.ClusterNode;
import io.rankmesh.protocol.proc.MeshAgentMessage.Configure;
import io.rankmesh.protocol.proc.MeshAgentMessage.ConfigureReply;
import io.rankmesh.protocol.proc.ProcMessage;
import io.rankmesh.protocol.system.SystemMessage;
import io.rankmesh.testing.Waiting;
import io.rankmesh.topology.Incarnation;
import io.rankmesh.topology.Labels;
import io.rankmesh.topology.ProcAddress;
import io.rankmesh.topology.ProcId;
import io.rankmesh.topology.Rank;
import io.rankmesh.topology.WorldId;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Scanner;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * One side of a trial: a node without a cluster, with one proc. Arguments: {@code receiver} or
 * {@code sender}, its address, and the directory of the books. A sender also needs the receiver's
 * address, the messages per second, and the filler bytes. The sender sends until its standard input
 * ends. At a line of input, it pauses until all messages have an outcome. The next line is the size
 * of the message with which it continues.
 */
final class TrialNode {
  static final WorldId WORLD = new WorldId("trial");
  static final ProcId RECEIVER = WORLD.proc(0);
  static final ProcId SENDER = WORLD.proc(1);
  static final String BEGUN = "begun";
  static final String RETURNED = "returned";

  private static final String AGENT = "trial-proc";
  private static final String TAKER = "taker";

  private final ActorSystem<Void> system;
  private final ActorRef<ProcMessage> agent;
  private final LocalProc proc;

  private TrialNode(String address, ProcId id) {
    String[] hostAndPort = address.split(":");
    system =
        ActorSystem.create(
            Behaviors.empty(),
            Addresses.SYSTEM_NAME,
            NodeConfig.detached()
                .withAddress(hostAndPort[0], Integer.parseInt(hostAndPort[1]))
                .over(
                    ConfigFactory.parseString("akka.loglevel = WARNING")
                        .withFallback(ConfigFactory.defaultApplication())));
    ActorRef<SystemMessage> nobody = system.<SystemMessage>deadLetters();
    ProcSetup setup =
        new ProcSetup(
            id,
            0,
            ProcMode.CONFIGURED,
            new Incarnation(1, Links.get(system).uid()),
            system.address().toString(),
            new ClusterNode(system.address().toString(), Links.get(system).uid()),
            ProcessHandle.current().pid(),
            Labels.none(),
            ActorTypes.of(List.of()),
            false,
            Optional.empty(),
            nobody,
            ProcSettings.from(system.settings().config()),
            WallClock::now,
            AwakeClock::instant,
            code -> {});
    agent = system.systemActorOf(ProcAgent.create(setup), AGENT, MeshProps.AGENT);
    proc = Waiting.present("the proc " + id, () -> LocalProcs.get(system).find(id));
  }

  public static void main(String[] args) {
    Path books = Path.of(args[2]);
    if (args[0].equals("receiver")) {
      receive(new TrialNode(args[1], RECEIVER), OutcomeFile.open(books.resolve(BEGUN)));
    } else {
      Pace pace = new Pace(Integer.parseInt(args[4]), Integer.parseInt(args[5]));
      send(
          new TrialNode(args[1], SENDER), args[3], OutcomeFile.open(books.resolve(RETURNED)), pace);
    }
  }

  private static void receive(TrialNode node, OutcomeFile begun) {
    node.proc.spawn(TAKER, Number.class, taker(begun, -1)).toCompletableFuture().join();
    System.out.println("receiver is up at " + node.system.address());
  }

  private static Behavior<Number> taker(OutcomeFile begun, int previous) {
    return Behaviors.receiveMessage(number -> {
      begun.write(number.value(), outcomeOf(number, previous));
      return taker(begun, number.value());
    });
  }

  private static Outcome outcomeOf(Number number, int previous) {
    if (number.value() < previous) {
      return Outcome.REORDERED;
    }
    return number.filler().matchesChecksum() ? Outcome.BEGUN : Outcome.DAMAGED;
  }

  private static void send(TrialNode node, String receiver, OutcomeFile returned, Pace pace) {
    node.reach(receiver);
    var client = node.proc.newClient(node.returnsTo(returned)).toCompletableFuture().join();
    Consumer<Number> send = number -> client.send(RECEIVER.actor(TAKER, 0), number);
    send.accept(pace.first());
    Waiting.until("the first outcome", () -> node.isSettled(1, returned));
    System.out.println("sender is up at " + node.system.address());
    Scanner input = new Scanner(System.in, StandardCharsets.UTF_8);
    int count = node.sendUntilInput(1, pace, send, input, returned);
    while (input.hasNextLine()) {
      System.out.println(input.nextLine() + ": " + count);
      send.accept(new Number(count, Blob.random(Integer.parseInt(input.nextLine()))));
      count = node.sendUntilInput(count + 1, pace, send, input, returned);
    }
    System.out.println("all have an outcome: " + count);
  }

  /** Sends until the input has a line or ends, and awaits all outcomes. Returns the next number. */
  private int sendUntilInput(
      int first, Pace pace, Consumer<Number> send, Scanner input, OutcomeFile returned) {
    CompletableFuture<Void> enough = CompletableFuture.runAsync(input::hasNextLine);
    int count = pace.from(first, send, enough::isDone);
    Waiting.until("an outcome of all " + count, () -> isSettled(count, returned));
    enough.join();
    return count;
  }

  private boolean isSettled(int count, OutcomeFile returned) {
    LinkStats link = link();
    long written =
        returned.count(Outcome.OVERFLOW)
            + returned.count(Outcome.NOT_DELIVERED)
            + returned.count(Outcome.UNKNOWN);
    return link.posted() == count
        && link.begun() + link.returnedCount() == count
        && written == link.returnedCount();
  }

  /** Returns an actor that records returned messages. */
  private ActorRef<Undeliverable> returnsTo(OutcomeFile book) {
    return system.systemActorOf(
        Behaviors.receiveMessage(back -> {
          Number number = (Number) back.message();
          book.write(number.value(), Outcome.of(back.cause()));
          return Behaviors.same();
        }),
        "returns",
        MeshProps.AGENT);
  }

  private void reach(String receiver) {
    String path = "akka://" + Addresses.SYSTEM_NAME + "@" + receiver + "/system/" + AGENT;
    CompletableFuture<ConfigureReply> configured = new CompletableFuture<>();
    ActorRef<ConfigureReply> reply =
        system.systemActorOf(
            Behaviors.receiveMessage(answer -> {
              configured.complete(answer);
              return Behaviors.stopped();
            }),
            "configured",
            MeshProps.AGENT);
    agent.tell(
        new Configure(
            new Rank(1),
            new ProcAddress(
                ActorRefResolver.get(system).toSerializationFormat(system.deadLetters())),
            Optional.empty(),
            Map.of(RECEIVER, new ProcAddress(path)),
            true,
            reply));
    configured.join();
  }

  /** Returns the link to the receiver, which is the only other node. */
  private LinkStats link() {
    return Links.get(system).report().toCompletableFuture().join().links().get(0);
  }
}
