package io.rankmesh.benchmarks;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorRefResolver;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Props;
import akka.actor.typed.javadsl.AskPattern;
import akka.actor.typed.javadsl.Behaviors;
import akka.cluster.Member;
import akka.cluster.typed.Cluster;
import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.time.Duration;

/** Counts the bytes that the JVMs of a cluster allocate on their heaps. Each node creates one. */
final class Allocations {
  private static final String NAME = "allocations";
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  record Count(ActorRef<Long> replyTo) implements RequestsNode.Cbor {}

  private final ActorSystem<?> system;

  Allocations(ActorSystem<?> system) {
    this.system = system;
    system.systemActorOf(
        Behaviors.<Count>receiveMessage(count -> {
          count.replyTo().tell(ofThisJvm());
          return Behaviors.same();
        }),
        NAME,
        Props.empty());
  }

  /** Returns what all threads of all nodes have allocated so far. */
  long total() {
    long bytes = 0;
    for (Member node : Cluster.get(system).state().getMembers()) {
      ActorRef<Count> counter =
          ActorRefResolver.get(system).resolveActorRef(node.address() + "/system/" + NAME);
      bytes +=
          AskPattern.<Count, Long>ask(counter, Count::new, TIMEOUT, system.scheduler())
              .toCompletableFuture()
              .join();
    }
    return bytes;
  }

  /** Includes threads that have ended. */
  private static long ofThisJvm() {
    return ManagementFactory.getPlatformMXBean(ThreadMXBean.class).getTotalThreadAllocatedBytes();
  }
}
