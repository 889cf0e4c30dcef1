package io.rankmesh.compute;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import io.rankmesh.World;
import io.rankmesh.WorldSpec;
import io.rankmesh.testing.Waiting;
import io.rankmesh.testkit.TestMesh;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A JVM stops all its threads, including the mesh's, until the last has reached a safepoint. */
@Tag("faults")
class LongLoopTest {
  private static final String OPTIONS = "mesh.host.jvm.options";
  private static final int ITERATIONS = 2_000_000_000;
  private static final int ITERATIONS_UNTIL_COMPILED = 50_000_000;

  @Test
  void aGarbageCollectionDoesNotWaitForTheEndOfANumericLoop() {
    String defaults = ConfigFactory.defaultReference().getList(OPTIONS).render();
    try (TestMesh mesh = TestMesh.start(1, OPTIONS + " = " + defaults)) {
      World world = mesh.world(WorldSpec.named("loop").withJvmProcs());

      int done = Waiting.get(Compute.on(world).run(rank -> collectDuringALoop())).get(0);

      assertThat(done).isLessThan(ITERATIONS);
    }
  }

  /** Returns the number of iterations at the end of the last collection. */
  private static int collectDuringALoop() {
    AtomicInteger done = new AtomicInteger();
    Thread thread = new Thread(() -> loop(done));
    thread.setDaemon(true);
    thread.start();
    Waiting.until("the loop is compiled", () -> done.get() > ITERATIONS_UNTIL_COMPILED);
    System.gc();
    return done.get();
  }

  private static double loop(AtomicInteger done) {
    double root = 1;
    for (int i = 0; i < ITERATIONS; i++) {
      root = Math.sqrt(root + i);
      done.lazySet(i + 1);
    }
    return root;
  }
}
