package io.rankmesh.topology;

import static java.util.Objects.requireNonNull;

import akka.annotation.InternalApi;
import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonTypeName;
import com.fasterxml.jackson.annotation.JsonValue;
import java.util.OptionalInt;

/**
 * The current address of a proc: the actor reference of its agent as text, such as {@code
 * akka://mesh@10.0.0.7:25520/system/mesh-proc#1234}.
 *
 * <p>Two incarnations of a proc never have the same address, even when host and port are the same.
 */
@JsonTypeName("proc-address")
public record ProcAddress(@JsonValue String reference) {
  /**
   * Name of the agent of a JVM proc, a system actor. Further procs of its JVM add a suffix.
   *
   * @hidden
   */
  @InternalApi public static final String JVM_AGENT = "mesh-proc";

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
