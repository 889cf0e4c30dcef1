package io.rankmesh.cli.top;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.rankmesh.EventSubscription;
import io.rankmesh.Mesh;
import io.rankmesh.MeshException;
import io.rankmesh.admin.SnapshotFilter;
import io.rankmesh.cli.client.Await;
import io.rankmesh.internal.concurrent.Background;
import io.rankmesh.internal.diagnostics.WorldUsage.Measure;
import io.rankmesh.internal.time.WallClock;
import io.rankmesh.internal.view.MeshReading;
import io.rankmesh.internal.view.Overview;
import io.rankmesh.internal.view.OverviewReader;
import java.io.ByteArrayOutputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.time.Duration;
import java.time.ZoneId;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.ToIntFunction;

/**
 * Refreshes the screen every 2 s and after events, and runs the commands that the user selects.
 * Shows why the mesh does not reply, and continues when it does.
 */
final class TopSession {
  private static final long INTERVAL_MS = 2000;

  /** Minimum time between two requests, for worlds with thousands of events. */
  private static final long PAUSE_MS = 200;

  /** The screen is marked as out of date when a reply has taken this long. */
  private static final long LATE_MS = 5000;

  private final FullScreen screen;
  private final SnapshotFilter worlds;
  private final ToIntFunction<List<String>> commands;
  private final Semaphore changes = new Semaphore(0);
  private final CountDownLatch closed = new CountDownLatch(1);

  TopSession(FullScreen screen, SnapshotFilter worlds, ToIntFunction<List<String>> commands) {
    this.screen = screen;
    this.worlds = worlds;
    this.commands = commands;
  }

  /**
   * Shows the mesh until the user quits. Until then, stdout and stderr are redirected to the
   * screen.
   */
  void run(Mesh mesh, Measure order) {
    MeshReading first =
        new MeshReading(Await.value(mesh.snapshot(worlds)), Map.of(), Map.of(), WallClock.now());
    OverviewPane pane = new OverviewPane(Overview.of(first, order), OverviewPane.hasColours());
    pane.sortBy(order);
    TopView view = new TopView(pane, ZoneId.systemDefault(), this::execute);
    PrintStream stdout = System.out;
    PrintStream stderr = System.err;
    PrintStream lines = new PrintStream(new Lines(view), true, UTF_8);
    System.setOut(lines);
    System.setErr(lines);
    try {
      start("overview", () -> update(mesh, view));
      screen.show(view);
    } finally {
      closed.countDown();
      System.setOut(stdout);
      System.setErr(stderr);
    }
  }

  private static void start(String name, Runnable task) {
    Thread thread = new Thread(task, name);
    thread.setDaemon(true);
    thread.start();
  }

  private void execute(TopView view, List<String> command) {
    start(
        "command",
        () -> {
          int code = commands.applyAsInt(command);
          screen.post(() -> view.finished(code));
        });
  }

  private void update(Mesh mesh, TopView view) {
    while (!isClosedWithin(PAUSE_MS)) {
      try {
        watch(mesh, view);
      } catch (RuntimeException noReply) {
        screen.post(() -> view.showNoReply(String.valueOf(noReply.getMessage())));
      }
    }
  }

  /** Shows the state until the user quits. Throws if the mesh does not reply. */
  private void watch(Mesh mesh, TopView view) {
    OverviewReader reader = new OverviewReader(mesh, worlds);
    try (EventSubscription events = Await.value(mesh.events(worlds, event -> changes.release()))) {
      CompletableFuture<?> terminated = events.whenTerminated();
      while (!isClosedWithin(PAUSE_MS)) {
        changes.drainPermits();
        CompletableFuture<?> reply = CompletableFuture.anyOf(reader.read(), terminated);
        showIfLate(reply, view);
        if (!(Await.value(reply) instanceof MeshReading state)) {
          throw new MeshException("the mesh has stopped");
        }
        Overview overview = Overview.of(state, Measure.CPU);
        screen.post(() -> view.show(overview));
        awaitChange();
      }
    }
  }

  private void showIfLate(CompletableFuture<?> reply, TopView view) {
    Background.after(Duration.ofMillis(LATE_MS), screen::post)
        .execute(() -> {
          if (!reply.isDone()) {
            view.showNoReply("waiting for the control plane");
          }
        });
  }

  private void awaitChange() {
    try {
      changes.tryAcquire(INTERVAL_MS, TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      closed.countDown();
    }
  }

  private boolean isClosedWithin(long millis) {
    try {
      return closed.await(millis, TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      return true;
    }
  }

  /** Passes each written line to the screen. */
  private final class Lines extends OutputStream {
    private final TopView view;
    private final ByteArrayOutputStream line = new ByteArrayOutputStream();

    Lines(TopView view) {
      this.view = view;
    }

    @Override
    public synchronized void write(int next) {
      if (next == '\n') {
        String text = line.toString(UTF_8);
        line.reset();
        screen.post(() -> view.print(text));
      } else {
        line.write(next);
      }
    }
  }
}
