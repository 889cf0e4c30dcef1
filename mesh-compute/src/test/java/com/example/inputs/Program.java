package com.example.inputs;

import io.rankmesh.compute.RankLocal;
import io.rankmesh.compute.RankProcedure;
import io.rankmesh.compute.TaskFunction;
import java.io.Serializable;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A user's program. It has a package of its own, because Rankmesh's fields are no inputs. */
public final class Program {
  public static int rate;
  public static double[] weights = {};
  public static String apiToken = "";
  public static int calls;
  public static final Map<String, Integer> PRICES = new HashMap<>();
  public static final Map<Integer, Integer> CACHE = new ConcurrentHashMap<>();
  public static final AtomicInteger TASKS = new AtomicInteger();
  public static final AtomicInteger LOADS = new AtomicInteger();

  private static final long[][] HISTOGRAM = new long[1][1];
  private static final int[] SCRATCH = new int[1];
  private static final Logger LOG = LoggerFactory.getLogger(Program.class);
  private static final Random RANDOM = new Random();
  private static final long START = System.nanoTime();
  private static final String ID = UUID.randomUUID().toString();
  private static final int CORES = Runtime.getRuntime().availableProcessors();
  private static final RankLocal<Integer> LOCAL = RankLocal.of(rank -> rate);

  private Program() {}

  interface Shape {
    int area();
  }

  record Square(int side) implements Shape {
    @Override
    public int area() {
      return side * rate;
    }
  }

  static final class Label implements Serializable {
    private static final long serialVersionUID = 1L;

    @Override
    public String toString() {
      return "at " + rate;
    }
  }

  static final class Scaled {
    final int value = rate;
  }

  static final class Model {
    static final int[] WEIGHTS = {LOADS.incrementAndGet()};
  }

  public record Copy(Path from, Path directory) {}

  /** Returns a function that reads {@link #rate} in the given way. */
  public static TaskFunction<Object, Object> readingRate(String way) {
    Object label = new Label();
    return switch (way) {
      case "directly" -> (rank, item) -> rate;
      case "in a method" -> (rank, item) -> rate();
      case "in a constructor" -> (rank, item) -> new Scaled().value;
      case "in a method reference" -> (rank, item) -> ((IntSupplier) Program::rate).getAsInt();
      case "in a method of the item" -> (rank, item) -> ((Shape) item).area();
      case "in a captured object" -> (rank, item) -> String.valueOf(label);
      case "in an initializer" -> (rank, item) -> LOCAL.get(rank);
      default -> throw new IllegalArgumentException(way);
    };
  }

  private static int rate() {
    return rate;
  }

  public static TaskFunction<Object, Object> readingCollections() {
    return (rank, item) -> {
      List<Object> results = new ArrayList<>();
      results.add(PRICES.get("tea"));
      double[] copy = weights.clone();
      copy[0] += weights[0];
      return results;
    };
  }

  public static TaskFunction<Integer, Integer> keepingOwnState() {
    return (rank, item) -> {
      calls++;
      TASKS.incrementAndGet();
      HISTOGRAM[0][0] += 2L * item;
      Arrays.fill(SCRATCH, RANDOM.nextInt());
      LOG.debug("{} ns on {} cores", System.nanoTime() - START, CORES);
      return square(CACHE, item);
    };
  }

  private static int square(Map<Integer, Integer> cache, int number) {
    return cache.computeIfAbsent(number, key -> key * key);
  }

  public static TaskFunction<Object, Object> readingCounter() {
    return (rank, item) -> calls;
  }

  public static TaskFunction<Object, Object> usingModel() {
    return (rank, item) -> Model.WEIGHTS[0];
  }

  public static TaskFunction<Object, Object> readingSecrets() {
    return (rank, item) -> apiToken + System.getenv("DB_PASSWORD");
  }

  public static TaskFunction<Object, Object> readingVariables() {
    return (rank, item) ->
        variable("A")
            + System.getenv().getOrDefault("B", "none")
            + System.getenv("OF_WORLD")
            + System.getenv("HOSTNAME")
            + Integer.getInteger("inputs.rate", 0);
  }

  private static String variable(String name) {
    return System.getenv(name);
  }

  public static TaskFunction<Object, Integer> readingProperty() {
    return (rank, item) -> Integer.getInteger("inputs.rate", 0);
  }

  public static RankProcedure saving(TaskFunction<Object, Integer> task) {
    return rank -> rank.checkpoint(task.apply(rank, 0));
  }

  /** Counts its tasks, and runs no code that could write a file. */
  public static TaskFunction<Object, Integer> counting() {
    return (rank, item) -> TASKS.incrementAndGet();
  }

  public static TaskFunction<Copy, Integer> copying() {
    return (rank, copy) -> {
      Files.writeString(
          copy.directory().resolve(copy.from().getFileName()), Files.readString(copy.from()));
      return TASKS.incrementAndGet();
    };
  }

  public static TaskFunction<Path, Integer> writing() {
    return (rank, output) -> {
      Files.writeString(output, "result");
      return TASKS.incrementAndGet();
    };
  }

  public static TaskFunction<Object, String> reading(Path file) {
    return (rank, item) -> Files.readString(file);
  }

  public static String id() {
    return ID;
  }
}
