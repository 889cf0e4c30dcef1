package io.rankmesh;

import akka.annotation.InternalApi;
import io.rankmesh.admin.Environment;
import io.rankmesh.internal.protocol.OutputSelection;
import io.rankmesh.internal.protocol.Timeouts;
import io.rankmesh.topology.Labels;
import io.rankmesh.topology.Shape;
import io.rankmesh.topology.Shape.Dimension;
import io.rankmesh.topology.WorldId;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Specification of a world: its name and shape, and how its procs are distributed and run.
 * Immutable.
 *
 * <pre>{@code
 * WorldSpec.named("train").withShape("host=2,gpu=4").withJvmProcs("-Xmx1g")
 * }</pre>
 *
 * <p>By default, procs run inside their hosts' JVMs ({@link #withLocalProcs}). One host runs all
 * ranks that share an index in the first dimension: the example uses 2 hosts with 4 procs each. A
 * world with one dimension runs on one host.
 */
public final class WorldSpec {
  private final WorldId id;
  private Shape shape = Shape.parse("slot=1");
  private Optional<Integer> procsPerHost = Optional.empty();
  private Environment environment = new Environment.Local();
  private List<Path> code = List.of();
  private List<Path> files = List.of();
  private Map<String, String> variables = Map.of();
  private Labels labels = Labels.none();
  private Labels procLabels = Labels.none();
  private Optional<Duration> timeout = Optional.empty();
  private Optional<Duration> gracePeriod = Optional.empty();
  private Importance importance = Importance.NORMAL;
  private boolean stopsWithCreator;
  private boolean isRespawned;
  private boolean restartsAll;
  private Optional<Restarts> restarts = Optional.empty();

  /** Determines how the mesh reacts when a world loses ranks. */
  public enum Importance {
    /** The world is never evicted, no matter how many ranks it loses. */
    OPTIONAL,
    /** The world is evicted if lost ranks do not recover in time. */
    NORMAL,
    /** The whole mesh stops when the world loses a rank that is not restarted. */
    ESSENTIAL
  }

  private WorldSpec(WorldId id) {
    this.id = id;
  }

  /** Returns the specification of a world with one proc, which runs inside its host's JVM. */
  public static WorldSpec named(String world) {
    return new WorldSpec(new WorldId(world));
  }

  private WorldSpec with(Consumer<WorldSpec> change) {
    WorldSpec copy = new WorldSpec(id);
    copy.shape = shape;
    copy.procsPerHost = procsPerHost;
    copy.environment = environment;
    copy.code = code;
    copy.files = files;
    copy.variables = variables;
    copy.labels = labels;
    copy.procLabels = procLabels;
    copy.timeout = timeout;
    copy.gracePeriod = gracePeriod;
    copy.importance = importance;
    copy.stopsWithCreator = stopsWithCreator;
    copy.isRespawned = isRespawned;
    copy.restartsAll = restartsAll;
    copy.restarts = restarts;
    change.accept(copy);
    return copy;
  }

  /** Sets the dimensions and their sizes, outermost first, such as {@code host=2,gpu=4}. */
  public WorldSpec withShape(String shape) {
    return withShape(Shape.parse(shape));
  }

  public WorldSpec withShape(Shape shape) {
    return with(copy -> copy.shape = shape);
  }

  /** Sets the number of ranks on each host; at least 1. */
  public WorldSpec withProcsPerHost(int procs) {
    return with(copy -> copy.procsPerHost = Optional.of(procs));
  }

  /** Runs procs inside their hosts' JVMs. Such procs are cheap, but terminate with their host. */
  public WorldSpec withLocalProcs() {
    return withEnvironment(new Environment.Local());
  }

  /**
   * Runs each proc in its own JVM, with these options in addition to {@code mesh.host.jvm.options}.
   *
   * <p>Procs do not join the Akka cluster. Actors that use Akka Cluster themselves, for example for
   * sharding, need the option {@code -Dmesh.proc.cluster-member=on}.
   */
  public WorldSpec withJvmProcs(String... options) {
    return withEnvironment(new Environment.Jvm(List.of(options)));
  }

  /**
   * Runs all ranks of a host in one JVM that belongs to the world. Such ranks start faster and need
   * less memory than those of {@link #withJvmProcs}, and exchange data without the network. They
   * share static fields and the heap, and fail together: the JVM is killed, restarted and moved as
   * a whole.
   *
   * @param options of the JVM, in addition to {@code mesh.host.jvm.options}
   */
  public WorldSpec withSharedJvms(String... options) {
    return withSharedJvms(Integer.MAX_VALUE, options);
  }

  /**
   * Runs ranks in shared JVMs like {@link #withSharedJvms(String...)}, but each JVM runs at most
   * {@code procsPerJvm} consecutive ranks.
   *
   * @param procsPerJvm at least 1
   */
  public WorldSpec withSharedJvms(int procsPerJvm, String... options) {
    return withEnvironment(new Environment.Jvm(List.of(options)).withProcsPerJvm(procsPerJvm));
  }

  /**
   * Runs a program for each rank, such as a Python script. The program need not be aware of the
   * mesh. The world is LIVE when the programs are running, and COMPLETED when all have exited with
   * code 0. {@link World#exits} returns their exit status. If one program fails, the others keep
   * running, unless {@link #withRestartAll} is set.
   *
   * <p>{@link Environment.Exec} has more options, such as a working directory.
   */
  public WorldSpec withProgram(String program, String... arguments) {
    return withEnvironment(new Environment.Exec(program, List.of(arguments)));
  }

  public WorldSpec withEnvironment(Environment environment) {
    if (environment instanceof Environment.Service) {
      throw new IllegalArgumentException("world " + id + ": declare a service with Mesh.service");
    }
    return with(copy -> copy.environment = environment);
  }

  /**
   * Ships a class path to the hosts, so that the application need not be installed there. Requires
   * {@link #withJvmProcs}. The control plane nodes keep the code for restarting lost ranks. Only
   * files that a node does not have yet are transferred.
   *
   * <p>The code is appended to the host's class path, so the mesh's version of a library such as
   * Jackson takes precedence.
   *
   * @param code jars, including those listed in their manifests, and class directories
   */
  public WorldSpec withCode(Path... code) {
    return with(copy -> copy.code = List.of(code));
  }

  /**
   * Adds a file or directory that is shipped like {@linkplain #withCode code}, once to each host.
   * Requires {@link #withJvmProcs} or {@link #withProgram}.
   *
   * <p>Each proc gets its own executable copy under the original name, in a new directory below
   * {@code mesh.code.rank-directory}. A program runs in that directory. Code in a JVM proc calls
   * {@link io.rankmesh.actor.ActorRuntime#file}. When the proc exits, its unchanged copies are
   * deleted. What it has created or changed stays on its host, and a {@link
   * io.rankmesh.admin.WorldEvent.ProcWarning} says where.
   */
  public WorldSpec withFile(Path file) {
    return with(copy -> copy.files = Stream.concat(files.stream(), Stream.of(file)).toList());
  }

  /**
   * Sets an environment variable of each proc. Requires {@link #withJvmProcs} or {@link
   * #withProgram}. The mesh never shows the value.
   */
  public WorldSpec withVariable(String name, String value) {
    Map<String, String> all = new HashMap<>(variables);
    all.put(name, value);
    return with(copy -> copy.variables = Map.copyOf(all));
  }

  /** Adds a label to the world. Snapshots can be filtered by labels. */
  public WorldSpec withLabel(String key, String value) {
    return with(copy -> copy.labels = labels.with(key, value));
  }

  /**
   * Names the reader of the world's output, which receives it with {@link MeshAdmin#receiveOutput}.
   * The hosts keep every byte until the reader has it, block the ranks while the reader is far
   * behind, and do not print the output themselves. The name becomes the world's label {@code
   * output-reader}. The default is {@code mesh.client.output-reader}.
   *
   * @hidden
   */
  @InternalApi
  public WorldSpec withOutputReader(String name) {
    return with(copy -> copy.labels = labels.and(new OutputSelection.OfReader(name).label()));
  }

  /** Adds a label to each proc, in addition to the labels of its host. */
  public WorldSpec withProcLabel(String key, String value) {
    return with(copy -> copy.procLabels = procLabels.with(key, value));
  }

  /** Sets how the mesh reacts when this world loses ranks. The default is {@code NORMAL}. */
  public WorldSpec withImportance(Importance importance) {
    return with(copy -> copy.importance = importance);
  }

  /**
   * Stops the world together with the application that creates it with {@link Mesh#createWorld}:
   * when the application's ActorSystem terminates, about {@code mesh.system.subscription-timeout}
   * after its process was killed (at least {@code mesh.tolerated-silence} if it ran on another
   * machine than the control plane), or when it has been paused or unreachable for {@code
   * mesh.system.silent-creator-timeout}. By default, a world runs until it is stopped explicitly.
   *
   * <p>If the world is also {@link Importance#ESSENTIAL}, the whole mesh shuts down with it.
   */
  public WorldSpec withStopOnCreatorExit() {
    return with(copy -> copy.stopsWithCreator = true);
  }

  /**
   * Sets the overall timeout for the world to become LIVE. By default, a world may take as long as
   * it makes progress: its creation fails when no rank joins for {@code
   * mesh.client.create-world-timeout}.
   *
   * <p>When the time is up, the client asks the control plane once more. If that is unavailable,
   * the error can take {@code mesh.client.control-plane-timeout} longer.
   *
   * @param timeout positive, at most 10 days
   */
  public WorldSpec withTimeout(Duration timeout) {
    Timeouts.checkPositive(timeout);
    return with(copy -> copy.timeout = Optional.of(timeout));
  }

  /**
   * Sets how long each rank may take to stop before it is killed, whatever stops it. A program gets
   * one SIGTERM when this period begins. Other procs stop their actors, and a JVM then runs its
   * shutdown hooks. The default is {@code mesh.client.grace-period}.
   *
   * @param gracePeriod from 0 to 10 days
   */
  public WorldSpec withGracePeriod(Duration gracePeriod) {
    Timeouts.check(gracePeriod);
    return with(copy -> copy.gracePeriod = Optional.of(gracePeriod));
  }

  /**
   * Restarts lost ranks instead of evicting the world. A rank restarts on the same host, or on a
   * spare host if its host is lost.
   *
   * <p>A rank that is lost more than {@code mesh.client.max-restarts} times within {@code
   * mesh.client.restart-window} is not restarted again. The world is then evicted, as without this
   * option. A loss does not count toward this limit if the rank or its host was merely
   * unresponsive.
   */
  public WorldSpec withRespawn() {
    return withRespawn(false, Optional.empty());
  }

  /**
   * Restarts lost ranks like {@link #withRespawn()}, with a custom limit.
   *
   * @param maxRestarts maximum number of restarts of one rank within {@code window}; at least 1
   * @param window period in which restarts are counted; positive
   */
  public WorldSpec withRespawn(int maxRestarts, Duration window) {
    return withRespawn(false, Optional.of(new Restarts(maxRestarts, window)));
  }

  /**
   * Restarts all ranks when one is lost, for tightly coupled programs, such as data-parallel
   * training. The restart limit of {@link #withRespawn()} applies to the world as a whole.
   */
  public WorldSpec withRestartAll() {
    return withRespawn(true, Optional.empty());
  }

  /**
   * Restarts all ranks when one is lost, with a custom limit.
   *
   * @param maxRestarts maximum number of restarts of the world within {@code window}; at least 1
   * @param window period in which restarts are counted; positive
   */
  public WorldSpec withRestartAll(int maxRestarts, Duration window) {
    return withRespawn(true, Optional.of(new Restarts(maxRestarts, window)));
  }

  private WorldSpec withRespawn(boolean all, Optional<Restarts> limit) {
    return with(copy -> {
      copy.isRespawned = true;
      copy.restartsAll = all;
      copy.restarts = limit;
    });
  }

  public WorldId id() {
    return id;
  }

  public Shape shape() {
    return shape;
  }

  /** Returns the number of ranks on each host. */
  public int procsPerHost() {
    List<Dimension> dimensions = shape.dimensions();
    int inner = dimensions.size() == 1 ? shape.size() : shape.size() / dimensions.get(0).size();
    return procsPerHost.orElse(inner);
  }

  public Environment environment() {
    return environment;
  }

  /** Returns the code to ship to the hosts. */
  public List<Path> code() {
    return code;
  }

  /** Returns the files to ship to the hosts. */
  public List<Path> files() {
    return files;
  }

  /** Returns the variables that were set with {@link #withVariable}. */
  public Map<String, String> variables() {
    return variables;
  }

  public Labels labels() {
    return labels;
  }

  public Labels procLabels() {
    return procLabels;
  }

  public Importance importance() {
    return importance;
  }

  public boolean stopsOnCreatorExit() {
    return stopsWithCreator;
  }

  /**
   * Returns the restart limit for lost ranks; empty if lost ranks are not restarted.
   *
   * @param defaults the limit to use if this specification does not set one
   * @hidden
   */
  @InternalApi
  public Optional<Restarts> restarts(Restarts defaults) {
    return isRespawned ? Optional.of(restarts.orElse(defaults)) : Optional.empty();
  }

  /** Returns whether the loss of one rank restarts all ranks. */
  public boolean restartsAll() {
    return restartsAll;
  }

  /** Returns the grace period, if it is not the default. */
  public Optional<Duration> gracePeriod() {
    return gracePeriod;
  }

  /** Returns the timeout for the world to become LIVE, if it is not the default. */
  public Optional<Duration> timeout() {
    return timeout;
  }
}
