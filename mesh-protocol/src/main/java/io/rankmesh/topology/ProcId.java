package io.rankmesh.topology;

import static java.util.Objects.requireNonNull;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;
import io.rankmesh.topology.MeshName.MalformedNameException;
import java.util.Optional;
import java.util.OptionalInt;

/** The name of one proc: a rank of a world, such as {@code train[3]}. */
public record ProcId(WorldId world, Rank rank) implements MeshName {
  /**
   * Parses a name such as {@code train[3]}.
   *
   * @throws MalformedNameException with the position of the error and what was expected there
   */
  @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
  public static ProcId parse(String text) {
    return NameReader.all(text, NameReader::proc);
  }

  /** Returns the actor on this proc with the given name and pid. */
  public ActorId actor(String name, int pid) {
    return new ActorId(this, name, pid);
  }

  @Override
  public Optional<ProcId> proc() {
    return Optional.of(this);
  }

  /**
   * Compares the world and the rank, like the record's generated method but faster. Speed matters
   * because proc ids are the keys of the control plane's maps.
   */
  @Override
  public boolean equals(Object other) {
    return other instanceof ProcId proc
        && rank.value() == proc.rank.value()
        && world.name().equals(proc.world.name());
  }

  @Override
  public int hashCode() {
    return 31 * world.name().hashCode() + rank.value();
  }

  @JsonValue
  @Override
  public String toString() {
    return world + "[" + rank + "]";
  }

  /**
   * Identifies one incarnation of a proc. It distinguishes a restarted proc from its predecessor,
   * even when rank, host and port are the same.
   *
   * @param number the incarnation number, which increases each time the rank is started. The
   *     control plane assigns it in SpawnProc. A host uses its start time in epoch milliseconds.
   * @param nodeUid the unique id that Akka assigned to the proc's actor system
   */
  public record Incarnation(long number, long nodeUid) {
    public Incarnation {
      if (number < 0) {
        throw new IllegalArgumentException("the incarnation number must be >= 0, was " + number);
      }
    }

    /**
     * Returns true if this incarnation started after {@code other}. Two incarnations with the same
     * incarnation number are not ordered.
     */
    public boolean isNewerThan(Incarnation other) {
      return number > other.number;
    }
  }

  /**
   * The current address of a proc: the actor reference of its agent as text, such as {@code
   * akka://mesh@10.0.0.7:25520/system/mesh-proc#1234}.
   *
   * <p>Two incarnations of a proc never have the same address, even when host and port are the
   * same.
   */
  public record ProcAddress(@JsonValue String reference) {
    /** Name of the agent of a JVM proc, a system actor. Further procs of its JVM add a suffix. */
    public static final String JVM_AGENT = "mesh-proc";

    @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
    public ProcAddress {
      if (requireNonNull(reference, "reference").isEmpty()) {
        throw new IllegalArgumentException("a proc address must not be empty");
      }
    }

    /** Returns the address of the node, such as {@code akka://mesh@10.0.0.7:25520}. */
    public String node() {
      return reference.substring(0, pathStart());
    }

    /** Returns the path of the agent on its node, such as {@code /system/mesh-proc}. */
    public String path() {
      int uid = reference.indexOf('#');
      return reference.substring(pathStart(), uid < 0 ? reference.length() : uid);
    }

    /**
     * Returns whether the proc and its node terminate together, as all JVM procs do. The node of a
     * LOCAL proc or a program is that of its host.
     */
    public boolean hasOwnNode() {
      return path().startsWith("/system/" + JVM_AGENT);
    }

    /** Returns the Akka uid of the agent. Empty if the reference matches any incarnation. */
    public OptionalInt uid() {
      int uid = reference.indexOf('#');
      return uid < 0
          ? OptionalInt.empty()
          : OptionalInt.of(Integer.parseInt(reference.substring(uid + 1)));
    }

    private int pathStart() {
      int path = reference.indexOf('/', reference.indexOf("://") + 3);
      return path < 0 ? reference.length() : path;
    }

    @Override
    public String toString() {
      return reference;
    }
  }

  /**
   * Identifies an incarnation of a proc by its incarnation number, as in a request to start it.
   *
   * @param incarnation the {@linkplain Incarnation#number incarnation number}; larger than that of
   *     any earlier incarnation of the proc
   */
  public record ProcIncarnation(ProcId proc, long incarnation) {
    /**
     * Returns the name of the agent's actor inside a host. The name is unique, even when a rank is
     * restarted.
     */
    public String agentName() {
      return proc.world() + "-" + proc.rank() + "-" + incarnation;
    }
  }
}
