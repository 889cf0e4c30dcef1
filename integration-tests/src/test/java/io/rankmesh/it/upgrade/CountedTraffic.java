package io.rankmesh.it.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.ActorMesh;
import io.rankmesh.Gathered;
import io.rankmesh.actor.Undeliverable;
import io.rankmesh.testing.Waiting;
import io.rankmesh.topology.RankSet;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Casts a number to all ranks 100 times a second, asks all ranks a question after every tenth, and
 * checks the outcome of each.
 */
public final class CountedTraffic implements AutoCloseable {
  private static final int CASTS_PER_SECOND = 100;
  private static final int CASTS_PER_QUESTION = 10;

  private final ActorMesh<Counter.Command> mesh;
  private final Path directory;
  private final List<Move> moves = new ArrayList<>(); // guarded by this
  private final Map<Cast, List<Undeliverable>> returned = new HashMap<>(); // guarded by itself
  private final ConcurrentLinkedQueue<String> refused = new ConcurrentLinkedQueue<>();
  private final ScheduledExecutorService clock = Executors.newSingleThreadScheduledExecutor();
  private final ScheduledFuture<?> traffic;
  private int sent; // guarded by this
  private int openQuestions; // guarded by this
  private int answers; // guarded by this

  private record Cast(int rank, int number) {}

  /** Ranks that move while the numbers from {@code first} to {@code last} are cast. */
  private record Move(RankSet ranks, int first, int last) {}

  /**
   * Begins to cast.
   *
   * @param directory the directory in which the members write
   */
  public CountedTraffic(ActorMesh<Counter.Command> mesh, Path directory) {
    this.mesh = mesh;
    this.directory = directory;
    mesh.onReturned(this::onReturned);
    this.traffic =
        clock.scheduleAtFixedRate(
            this::next, 0, TimeUnit.SECONDS.toMillis(1) / CASTS_PER_SECOND, TimeUnit.MILLISECONDS);
  }

  private void next() {
    int number;
    synchronized (this) {
      number = ++sent;
      openQuestions += number % CASTS_PER_QUESTION == 0 ? 1 : 0;
    }
    mesh.cast(new Counter.Count(number));
    if (number % CASTS_PER_QUESTION == 0) {
      mesh.ask(Counter.Answer.class, Counter.Ask::new)
          .gather()
          .whenComplete((gathered, failure) -> onAnswers(number, gathered, failure));
    }
  }

  private synchronized void onAnswers(
      int asked, Gathered<Counter.Answer> gathered, Throwable failure) {
    openQuestions--;
    if (gathered == null) {
      refused.add("question " + asked + ": " + failure);
      return;
    }
    for (int rank = 0; rank < mesh.size(); rank++) {
      boolean mayFail = isMoving(rank, asked, sent);
      String why = gathered.replies().get(rank).fold(answer -> "", cause -> cause);
      answers += why.isEmpty() ? 1 : 0;
      if (!why.isEmpty() && !mayFail) {
        refused.add("question " + asked + " to rank " + rank + ": " + why);
      }
    }
  }

  private void onReturned(Undeliverable message) {
    Counter.Count count = (Counter.Count) message.message();
    int rank = message.destination().owner().owner().rank().value();
    synchronized (returned) {
      returned
          .computeIfAbsent(new Cast(rank, count.number()), first -> new ArrayList<>())
          .add(message);
    }
  }

  private synchronized boolean isMoving(int rank, int first, int last) {
    return moves.stream()
        .anyMatch(
            move -> move.ranks().contains(rank) && move.first() <= last && first <= move.last());
  }

  /** Runs an action that moves these ranks, and waits until all ranks answer again. */
  public void move(RankSet ranks, Runnable action) {
    int first;
    synchronized (this) {
      first = sent;
      moves.add(new Move(ranks, first, Integer.MAX_VALUE));
    }
    awaitAnswers(); // the earlier casts have then been received
    action.run();
    awaitAnswers();
    synchronized (this) {
      moves.set(moves.size() - 1, new Move(ranks, first, sent));
    }
  }

  /** Returns how often an actor has started on each rank. */
  public List<Integer> startsOfRanks() throws IOException {
    List<Integer> starts = new ArrayList<>(Collections.nCopies(mesh.size(), 0));
    try (Stream<Path> files = Files.list(directory)) {
      files.forEach(file -> starts.set(rankOf(file), starts.get(rankOf(file)) + 1));
    }
    return starts;
  }

  private static int rankOf(Path file) {
    return Integer.parseInt(file.getFileName().toString().split("-")[0]);
  }

  /** Waits until all ranks answer. */
  public void awaitAnswers() {
    Waiting.until(
        "answers of all ranks",
        () ->
            Waiting.get(mesh.ask(Counter.Answer.class, Counter.Ask::new).gather())
                .failures()
                .isEmpty());
  }

  /**
   * Stops to cast, and waits for the outcome of each cast and question.
   *
   * @return the number of casts and answers, for the log of the test
   */
  public String check() throws InterruptedException {
    traffic.cancel(false);
    clock.shutdown();
    assertThat(clock.awaitTermination(Waiting.LIMIT.toSeconds(), TimeUnit.SECONDS)).isTrue();
    try {
      traffic.get();
    } catch (CancellationException stopped) {
      // The usual end.
    } catch (ExecutionException e) {
      throw new AssertionError("the traffic has ended", e.getCause());
    }
    Waiting.until("the answers", () -> openQuestions() == 0);
    Waiting.untilAsserted(() -> assertThat(problems(true)).isEmpty());
    assertThat(problems(false)).isEmpty();
    assertThat(refused).isEmpty();
    synchronized (returned) {
      return "%s casts to %s ranks, %s returned by ranks that moved, %s answers"
          .formatted(sent, mesh.size(), returned.size(), answers);
    }
  }

  private synchronized int openQuestions() {
    return openQuestions;
  }

  /** Returns the casts without an outcome, or those with a wrong one. */
  private List<String> problems(boolean isOpen) {
    Map<Cast, Integer> received = received();
    List<String> problems = new ArrayList<>();
    for (int rank = 0; rank < mesh.size(); rank++) {
      for (int number = 1; number <= sent; number++) {
        Cast cast = new Cast(rank, number);
        int in = received.getOrDefault(cast, 0);
        List<Undeliverable> back;
        synchronized (returned) {
          back = List.copyOf(returned.getOrDefault(cast, List.of()));
        }
        boolean isWrong =
            in > 1
                || back.size() > 1
                || !back.isEmpty()
                    && (in > 0 && back.get(0).reason().isCertain()
                        || !isMoving(rank, number, number));
        if (isOpen ? in + back.size() == 0 : isWrong) {
          problems.add(cast + ": received " + in + " times, returned: " + reasons(back));
        }
      }
    }
    return problems;
  }

  private static List<String> reasons(List<Undeliverable> messages) {
    return messages.stream().map(message -> message.reason().toString()).toList();
  }

  private Map<Cast, Integer> received() {
    Map<Cast, Integer> received = new HashMap<>();
    try (Stream<Path> files = Files.list(directory)) {
      for (Path file : files.toList()) {
        int rank = rankOf(file);
        List<Integer> numbers = Files.readAllLines(file).stream().map(Integer::valueOf).toList();
        assertThat(numbers).as("the order of %s", file).isSorted();
        numbers.forEach(number -> received.merge(new Cast(rank, number), 1, Integer::sum));
      }
      return received;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void close() {
    clock.shutdownNow();
  }
}
