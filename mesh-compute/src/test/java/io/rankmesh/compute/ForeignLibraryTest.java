package io.rankmesh.compute;

import static io.rankmesh.compute.Failures.failureOf;
import static io.rankmesh.testing.Waiting.get;
import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.World;
import io.rankmesh.WorldSpec;
import io.rankmesh.testing.Waiting;
import io.rankmesh.testkit.MeshTest;
import io.rankmesh.testkit.TestMesh;
import java.io.DataInputStream;
import java.io.EOFException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Jobs whose code has sockets of its own, or ignores interrupts, as native libraries do. */
@MeshTest
class ForeignLibraryTest {
  private static final AtomicInteger WAITING = new AtomicInteger();
  private static final Semaphore NATIVE_CALL = new Semaphore(0);

  @TempDir Path directory;

  @BeforeEach
  void reset() {
    WAITING.set(0);
    NATIVE_CALL.drainPermits();
  }

  private static WorldSpec world(String name) {
    return WorldSpec.named(name).withShape("slot=2").withRespawn();
  }

  /** In the first attempt, rank 1 does something else than to answer rank 0. */
  private static RankFunction<Integer> overASocket(RankProcedure mishap) {
    return rank -> {
      try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getByName(rank.address()))) {
        String host = rank.broadcast(rank.address(), 0);
        int port = rank.broadcast(server.getLocalPort(), 0);
        try (Socket socket = rank.index() == 0 ? server.accept() : new Socket(host, port)) {
          if (rank.index() == 0) {
            return (int) new DataInputStream(socket.getInputStream()).readByte();
          } else if (rank.attempt() == 1) {
            mishap.run(rank);
          }
          socket.getOutputStream().write(rank.attempt());
          return rank.attempt();
        }
      }
    };
  }

  @Test
  @Tag("faults")
  @DisplayName("CO-12: a lost rank is the cause of a survivor's exception, and the job resumes")
  void blamesTheLostRank(TestMesh mesh) {
    World world = mesh.world(world("crashed").withJvmProcs());
    RankFunction<Integer> function = overASocket(rank -> Runtime.getRuntime().halt(7));

    RankException failure = failureOf(Compute.on(world).run(function));
    List<Integer> attempts =
        get(Compute.on(world).withCheckpoints(directory).run(function)).values();

    assertThat(failure).hasMessageStartingWith("crashed[1] is lost: proc crashed[1] exited");
    assertThat(failure.getSuppressed())
        .singleElement()
        .asString()
        .contains("crashed[0] threw " + EOFException.class.getName());
    assertThat(attempts).containsOnly(2);
    get(world.stop());
  }

  @Test
  @DisplayName("CO-12: a job resumes if a restart makes a survivor throw")
  void resumesAfterARestart(TestMesh mesh) {
    World world = mesh.world(world("restarted"));
    var job =
        Compute.on(world)
            .withCheckpoints(directory)
            .run(
                overASocket(rank -> {
                  WAITING.incrementAndGet();
                  Relaxation.block();
                }));
    Waiting.until("the connection", () -> WAITING.get() == 1);

    get(world.at(1).restart());

    assertThat(get(job).values()).containsOnly(2);
    get(world.stop());
  }

  /** Restarts rank 1 while rank 0 is in a call that ignores interrupts. */
  private CompletableFuture<?> restartDuringANativeCall(World world) {
    var job =
        Compute.on(world)
            .withCheckpoints(directory)
            .execute(rank -> {
              WAITING.incrementAndGet();
              if (rank.attempt() == 1 && rank.index() == 0) {
                NATIVE_CALL.acquireUninterruptibly();
              }
              rank.barrier();
            });
    Waiting.until("both ranks", () -> WAITING.get() == 2);
    get(world.at(1).restart());
    return job;
  }

  @Test
  @Tag("slow")
  @DisplayName("CO-12: no rank begins an attempt while the previous one runs anywhere")
  void saysWhyItCannotResume(TestMesh mesh) {
    World world = mesh.world(world("local").withGracePeriod(Duration.ofMillis(100)));
    try {
      assertThat(failureOf(restartDuringANativeCall(world)))
          .hasMessageContainingAll("local[0] is still running", "withJvmProcs");
      assertThat(WAITING).hasValue(2);
    } finally {
      NATIVE_CALL.release();
    }
    get(world.stop());
  }

  @Test
  @Tag("faults")
  @DisplayName("CO-12: the JVM of a function that ignores its interrupt is restarted")
  void restartsAStuckJvm(TestMesh mesh) {
    World world = mesh.world(world("stuck").withJvmProcs().withGracePeriod(Duration.ofSeconds(1)));
    long before = world.procs().get(0).pid();

    var job =
        Compute.on(world)
            .withCheckpoints(directory)
            .run(rank -> {
              rank.barrier();
              if (rank.attempt() == 1 && rank.index() == 1) {
                rank.receive(int.class, 0);
                Runtime.getRuntime().halt(7);
              } else if (rank.attempt() == 1) {
                rank.send(0, 1);
                NATIVE_CALL.acquireUninterruptibly();
              }
              return rank.attempt();
            });

    assertThat(get(job).values()).containsOnly(2);
    assertThat(ProcessHandle.of(before).filter(ProcessHandle::isAlive)).isEmpty();
    get(world.stop());
  }
}
