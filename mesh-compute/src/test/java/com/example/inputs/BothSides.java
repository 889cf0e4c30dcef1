package com.example.inputs;

import io.rankmesh.compute.TaskFunction;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;

/** A user's program whose driver and functions both change its static fields. */
public final class BothSides {
  public static final List<Integer> FIXED = Arrays.asList(0, 0);
  public static final AtomicInteger LIMIT = new AtomicInteger();
  public static final BitSet CHOSEN = new BitSet();

  private static final Metrics METRICS = new Metrics();
  private static final Metrics PROGRESS = new Metrics();
  private static final Map<String, Long> TIMES = new HashMap<>();
  private static final List<String> EVENTS = new ArrayList<>();
  private static final Map<Integer, Integer> SQUARES = new HashMap<>();
  private static final List<String> WORDS = new ArrayList<>();
  private static final int[] OF_JOBS = new int[1];
  private static final AtomicInteger ROWS = new AtomicInteger();
  private static final String ID = UUID.randomUUID().toString();
  private static final Net NET = new Net();
  private static final double[] VALUES = {1};
  private static final Map<String, List<Integer>> INDEX = new HashMap<>();
  private static final AtomicReference<String> MODE = new AtomicReference<>();
  private static final Metrics OPTIONS = new Metrics();
  private static boolean isLoaded;
  private static long nanos;
  private static int level;
  private static Net chosen;
  private static int total;

  private BothSides() {}

  static final class Metrics {
    static Metrics all() {
      return METRICS;
    }

    long count;
    int limit;

    synchronized void count() {
      count++;
    }
  }

  static final class Net {
    final double[] weights = {1};
    double output;
  }

  private static void drive() {
    METRICS.limit = 5;
    PROGRESS.count += 2;
    TIMES.put("load", 1L);
    event("begin");
    nanos += 5;
    total = 100;
    square(3);
    load("words");
    if (level == 0) {
      level = 5;
    }
    chosen = new Net();
    ROWS.set(0);
    NET.weights[0] -= 0.5;
    VALUES[0] += 1;
    INDEX.computeIfAbsent("a", _ -> new ArrayList<>()).add(5);
    MODE.set("fast");
    OPTIONS.limit = 5;
  }

  private static void event(String text) {
    EVENTS.add(text);
  }

  private static int square(int number) {
    if (!SQUARES.containsKey(number)) {
      SQUARES.put(number, number * number);
    }
    return SQUARES.get(number);
  }

  private static void load(String word) {
    if (!isLoaded) {
      add(word);
      isLoaded = true;
    }
  }

  private static void add(String word) {
    WORDS.add(word);
  }

  /** Returns a function that changes a field, after the driver has changed that too. */
  public static TaskFunction<Object, Object> changing(String field) {
    drive();
    return switch (field) {
      case "METRICS" ->
          (rank, item) -> {
            Metrics.all().count();
            return item;
          };
      case "PROGRESS" -> (rank, item) -> ++PROGRESS.count;
      case "TIMES" ->
          (rank, item) -> {
            TIMES.merge("task", 1L, Long::sum);
            return item;
          };
      case "EVENTS" ->
          (rank, item) -> {
            event("task");
            return item;
          };
      case "nanos" -> (rank, item) -> nanos += 1;
      case "SQUARES" -> (rank, item) -> square(4);
      case "WORDS" ->
          (rank, item) -> {
            load("words");
            return WORDS.size();
          };
      case "total" ->
          (rank, item) -> {
            total++;
            return item;
          };
      case "the result of total" -> (rank, item) -> total;
      case "OF_JOBS" -> (rank, item) -> ++OF_JOBS[0];
      case "a later job" -> (rank, item) -> OF_JOBS[0] = 7;
      case "the events" -> (rank, item) -> List.copyOf(EVENTS);
      case "the times" -> (rank, item) -> Map.copyOf(TIMES);
      case "the count" -> (rank, item) -> METRICS.count;
      case "ROWS" -> (rank, item) -> ROWS.addAndGet(10);
      case "ID" ->
          (rank, item) -> {
            String line = "%s: %s".formatted(ID, item);
            System.out.println(line);
            return item;
          };
      case "level" -> (rank, item) -> level = Math.max(level, 1);
      case "NET" -> (rank, item) -> NET.output = NET.weights[0];
      case "chosen" ->
          (rank, item) -> {
            if (chosen == null) {
              chosen = new Net();
            }
            return chosen.weights;
          };
      case "VALUES" -> (rank, item) -> VALUES[0] *= 2;
      case "INDEX" -> (rank, item) -> INDEX.computeIfAbsent("a", _ -> new ArrayList<>());
      case "MODE" -> (rank, item) -> MODE.compareAndSet(null, "slow");
      case "OPTIONS" ->
          (rank, item) -> {
            OPTIONS.count();
            return List.of(OPTIONS.limit);
          };
      default -> throw new IllegalArgumentException(field);
    };
  }

  /** Changes the options as a rank in the driver's JVM and the driver would. */
  public static void setOptions(long count, int limit) {
    OPTIONS.count = count;
    OPTIONS.limit = limit;
  }

  public static TaskFunction<Object, Object> readingHolders() {
    return (rank, item) -> List.of(FIXED, LIMIT, CHOSEN);
  }
}
