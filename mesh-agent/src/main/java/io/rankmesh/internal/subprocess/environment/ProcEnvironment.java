package io.rankmesh.internal.subprocess.environment;

import static java.util.Objects.requireNonNull;

import io.rankmesh.protocol.host.ClusterNode;
import io.rankmesh.topology.ProcId;
import io.rankmesh.topology.Shape;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The identity of a child and the address of its system, as environment variables.
 *
 * @param incarnation the proc's incarnation number
 * @param host the node of the host that starts the child
 * @param shape shape of the proc's world; must be known and contain the proc's rank
 * @param localRank from 0; no other running proc of the world has this local rank on its host
 * @param isPlannedRestart whether the previous incarnation of the rank was stopped on request
 */
public record ProcEnvironment(
    ProcId proc,
    long incarnation,
    ClusterNode host,
    Shape shape,
    int localRank,
    boolean isPlannedRestart) {
  /** Name of the world, such as {@code train}. */
  public static final String WORLD_ID = "MESH_WORLD_ID";

  /** ID of the proc, such as {@code train[3]}. */
  public static final String PROC_ID = "MESH_PROC_ID";

  /** Akka address of the host, with which a program can attach to the mesh. */
  public static final String BOOTSTRAP_ADDR = "MESH_BOOTSTRAP_ADDR";

  /** Akka uid of the host, which differs after each restart of the host. */
  public static final String HOST_UID = "MESH_HOST_UID";

  /** Number of ranks in the world. */
  public static final String WORLD_SIZE = "MESH_WORLD_SIZE";

  /** Dimensions of the world, such as {@code host=2,gpu=4}. */
  public static final String WORLD_SHAPE = "MESH_WORLD_SHAPE";

  /** Rank of the proc in its world, from 0. */
  public static final String RANK = "MESH_RANK";

  /**
   * Local rank, from 0. No other running proc of the world has the same one on its host, so it can
   * select a GPU.
   */
  public static final String LOCAL_RANK = "MESH_LOCAL_RANK";

  /** Incarnation number of the rank; increases with every restart, so it is a fencing token. */
  public static final String INCARNATION = "MESH_INCARNATION";

  /**
   * The ranks in a JVM with their local ranks, such as {@code 4:0,5:1}. The other variables
   * describe the first.
   */
  public static final String JVM_RANKS = "MESH_JVM_RANKS";

  /** Set to {@code true} after a planned restart, move or drain. */
  private static final String PLANNED_RESTART = "MESH_PLANNED_RESTART";

  private static final String ADDRESS_EXAMPLE = "akka://mesh@127.0.0.1:25520";
  private static final Pattern ADDRESS =
      Pattern.compile("akka://[A-Za-z0-9][\\w-]*@(\\[[0-9A-Fa-f:.]+\\]|[\\w.-]+):([0-9]{1,5})");

  /**
   * Reads the variables that {@link #variables()} returns, and ignores all others.
   *
   * @throws IllegalArgumentException if a variable is missing or wrong; the message names the
   *     variable and its expected value
   */
  public static ProcEnvironment from(Map<String, String> variables) {
    Shape shape =
        read(variables, WORLD_SHAPE, "a shape such as host=2,gpu=4", Shape::parse, Shape::isKnown);
    ProcId proc =
        read(
            variables,
            PROC_ID,
            "a proc such as train[3], with a rank in " + shape,
            ProcId::parse,
            id -> shape.contains(id.rank()));
    ClusterNode host = host(variables);
    int localRank =
        read(
            variables,
            LOCAL_RANK,
            "an integer in 0.." + (shape.size() - 1),
            Integer::parseInt,
            rank -> rank >= 0 && rank < shape.size());
    long incarnation =
        read(variables, INCARNATION, "an integer >= 0", Long::parseLong, number -> number >= 0);
    boolean isPlanned = Boolean.parseBoolean(variables.get(PLANNED_RESTART));
    ProcEnvironment environment =
        new ProcEnvironment(proc, incarnation, host, shape, localRank, isPlanned);
    Map<String, String> expected = environment.variables();
    for (String name : List.of(WORLD_ID, RANK, WORLD_SIZE)) { // these are derived from the others
      String value = requireNonNull(expected.get(name));
      read(variables, name, value, text -> text, value::equals);
    }
    return environment;
  }

  /** Returns the value of {@link #JVM_RANKS}, given the local rank of each proc. */
  public static String text(Map<ProcId, Integer> procs) {
    return procs.entrySet().stream()
        .map(proc -> proc.getKey().rank() + ":" + proc.getValue())
        .collect(Collectors.joining(","));
  }

  /** Returns the procs of this JVM, in order, each with its local rank. */
  public Map<ProcId, Integer> procsOfJvm(Map<String, String> variables) {
    Map<ProcId, Integer> procs = new LinkedHashMap<>();
    for (String pair :
        variables.getOrDefault(JVM_RANKS, text(Map.of(proc, localRank))).split(",", -1)) {
      String[] ranks = pair.split(":", 2);
      procs.put(proc.world().proc(Integer.parseInt(ranks[0])), Integer.parseInt(ranks[1]));
    }
    return procs;
  }

  private static ClusterNode host(Map<String, String> variables) {
    String address =
        read(variables, BOOTSTRAP_ADDR, ADDRESS_EXAMPLE, text -> text, ProcEnvironment::isAddress);
    long uid = read(variables, HOST_UID, "an integer", Long::parseLong, number -> true);
    return new ClusterNode(address, uid);
  }

  private static <T> T read(
      Map<String, String> variables,
      String name,
      String expected,
      Function<String, T> parser,
      Predicate<T> isValid) {
    String text = variables.get(name);
    if (text == null) {
      throw new IllegalArgumentException(name + " is not set; it must be " + expected);
    }
    String wrong = name + " must be " + expected + ", was \"" + text + "\"";
    try {
      T value = parser.apply(text);
      if (isValid.test(value)) {
        return value;
      }
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(wrong, e);
    }
    throw new IllegalArgumentException(wrong);
  }

  /** Returns the variables to set, in a fixed order. */
  public Map<String, String> variables() {
    Map<String, String> variables = new LinkedHashMap<>();
    variables.put(WORLD_ID, proc.world().name());
    variables.put(PROC_ID, proc.toString());
    variables.put(BOOTSTRAP_ADDR, host.address());
    variables.put(HOST_UID, Long.toString(host.uid()));
    variables.put(WORLD_SIZE, Integer.toString(shape.size()));
    variables.put(WORLD_SHAPE, shape.toString());
    variables.put(RANK, proc.rank().toString());
    variables.put(LOCAL_RANK, Integer.toString(localRank));
    variables.put(INCARNATION, Long.toString(incarnation));
    if (isPlannedRestart) {
      variables.put(PLANNED_RESTART, "true");
    }
    return Collections.unmodifiableMap(variables);
  }

  private static boolean isAddress(String text) {
    var parts = ADDRESS.matcher(text);
    if (!parts.matches()) {
      return false;
    }
    int port = Integer.parseInt(parts.group(2));
    return port >= 1 && port <= 65535;
  }
}
