package com.example.inputs;

import io.rankmesh.compute.RankLocal;
import io.rankmesh.compute.RankProcedure;
import io.rankmesh.compute.TaskFunction;
import java.io.IOException;
import java.io.ObjectOutputStream;
import java.io.Serializable;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.Date;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntSupplier;
import java.util.function.IntUnaryOperator;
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

  public static final Set<String> IMMUTABLE = Collections.unmodifiableSet(PRICES.keySet());
  public static Counted table = new Counted();

  private static int[] filled = new int[1];
  private static long deadline;
  private static int cores = Runtime.getRuntime().availableProcessors();
  private static Date since = new Date(0);
  private static final Map<String, String> VARIABLES = System.getenv();
  private static final List<Uses> STATS = List.of(new Uses());
  private static final Map<String, AtomicInteger> COUNTS = Map.of("a", new AtomicInteger());
  private static final byte[] BUFFER = new byte[1];
  private static Comparator<Integer> order = Comparator.naturalOrder();
  private static IntUnaryOperator step = number -> number;
  private static DateTimeFormatter format = DateTimeFormatter.ISO_DATE;
  private static final String ANY = String.join("|", Set.of("a", "b"));
  private static final long STARTED = now();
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

  static final class Singleton {
    static final Singleton INSTANCE = new Singleton();
    final long created = System.nanoTime();
  }

  static final class Created {
    static final Uses ALL = new Uses();

    Created() {
      ALL.uses++;
    }
  }

  static final class Uses {
    int uses;
  }

  static final class Model {
    static final int[] WEIGHTS = {LOADS.incrementAndGet()};
  }

  /** A large value, which counts how often it is serialized. */
  public static final class Counted implements Serializable {
    private static final long serialVersionUID = 1L;
    public static final AtomicInteger WRITES = new AtomicInteger();
    public final double[] values = new double[10_000];

    private void writeObject(ObjectOutputStream out) throws IOException {
      WRITES.incrementAndGet();
      out.defaultWriteObject();
    }
  }

  static final class Config {
    static Config instance;
    int limit;

    static Config get() {
      if (instance == null) {
        instance = new Config();
      }
      return instance;
    }

    void setLimit(int limit) {
      this.limit = limit;
    }
  }

  enum Options {
    INSTANCE;
    int limit;
  }

  static final class Table {
    static final int[] RATES = new int[1];

    static {
      RATES[0] = rate;
    }
  }

  record Task() implements IntUnaryOperator {
    @Override
    public int applyAsInt(int item) {
      return item * rate;
    }
  }

  static final class Arguments {
    static void parse() {
      filled[0] = 4;
      Config.get().setLimit(5);
      Options.INSTANCE.limit = 5;
      deadline = System.currentTimeMillis() + 1000;
      cores = 77;
      since = new Date(5);
      order = Comparator.reverseOrder();
      step = Math::abs;
      format = DateTimeFormatter.BASIC_ISO_DATE;
    }
  }

  /** Sets a field as a driver would, and returns a function that reads it. */
  public static TaskFunction<Object, Object> readingWhatTheDriverHasSet(String field) {
    Arguments.parse();
    return switch (field) {
      case "filled" -> (rank, item) -> ++filled[0];
      case "instance" -> (rank, item) -> Config.get().limit;
      case "INSTANCE" -> (rank, item) -> Options.INSTANCE.limit;
      case "deadline" -> (rank, item) -> System.currentTimeMillis() < deadline;
      case "cores" -> (rank, item) -> cores;
      case "order" -> (rank, item) -> order;
      case "step" -> (rank, item) -> step;
      case "format" -> (rank, item) -> format;
      case "since" -> (rank, item) -> since;
      default -> throw new IllegalArgumentException(field);
    };
  }

  public static TaskFunction<Object, Object> readingTable() {
    return (rank, item) -> table.values[0];
  }

  public static TaskFunction<Object, Object> readingImmutable() {
    return (rank, item) -> IMMUTABLE.size();
  }

  private static long now() {
    return System.currentTimeMillis();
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
      case "in a static block" -> (rank, item) -> Table.RATES[0];
      case "in an item with an interface of the JDK" ->
          (rank, item) -> ((IntUnaryOperator) item).applyAsInt(1);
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
    new Created();
    Singleton.INSTANCE.hashCode();
    return (rank, item) -> {
      calls++;
      TASKS.incrementAndGet();
      HISTOGRAM[0][0] += 2L * item;
      for (Uses each : STATS) {
        each.uses++;
      }
      COUNTS.values().forEach(count -> count.addAndGet(item));
      RANDOM.nextBytes(BUFFER);
      new Created();
      Singleton.INSTANCE.hashCode();
      LOG.debug("{} ms for {}", now() - STARTED, VARIABLES.size());
      LOG.debug("run " + ID + " found {}", "a".matches(ANY));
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

  public static TaskFunction<Object, Object> returningId() {
    return (rank, item) -> ID;
  }
}
