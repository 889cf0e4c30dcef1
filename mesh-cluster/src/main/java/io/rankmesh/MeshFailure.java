package io.rankmesh;

import akka.annotation.InternalApi;
import io.rankmesh.admin.FailureGroup;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * The failure of an actor mesh according to its {@link FailurePolicy}, after all members have been
 * stopped. The message starts with the earliest failure, but errors about another process, such as
 * a broken connection, come last. {@link io.rankmesh.admin.WorldSnapshot#causes} returns the
 * control plane's diagnosis of the whole world.
 */
public final class MeshFailure extends RuntimeException {
  private static final long serialVersionUID = 1L;

  /** Maximum number of additional kinds of failure that the message lists. */
  private static final int MAX_LISTED = 10;

  private final String mesh;
  private final transient List<MemberFailure> failures;

  /**
   * Creates the failure of an actor mesh, such as {@code train.trainer}.
   *
   * @hidden
   */
  @InternalApi
  public MeshFailure(String mesh, List<MemberFailure> failures) {
    this(mesh, "", byKind(failures, Optional.empty()));
  }

  /**
   * Creates the failure of an actor mesh that has given up restarting a member.
   *
   * @param why text that follows "has failed" in the message
   * @param rank the rank of that member; causes that concern it come first
   * @hidden
   */
  @InternalApi
  public MeshFailure(String mesh, String why, int rank, List<MemberFailure> failures) {
    this(mesh, why, byKind(failures, Optional.of(rank)));
  }

  private MeshFailure(String mesh, String why, Map<FailureGroup, List<MemberFailure>> failures) {
    super(message(mesh, why, failures), null, false, false); // a stack trace would not help
    this.mesh = mesh;
    this.failures = failures.values().stream().flatMap(List::stream).toList();
  }

  /** Returns the names of the world and the actor mesh, such as {@code train.trainer}. */
  public String mesh() {
    return mesh;
  }

  /** Returns the failure with which the message starts. */
  public MemberFailure first() {
    return failures.get(0);
  }

  /**
   * Returns the failures of all members. They are in the order of the message, and identical
   * failures are adjacent. A member that was restarted has several failures.
   */
  public List<MemberFailure> failures() {
    return failures;
  }

  /** Groups identical failures. Errors about peers come last, and the others in order of time. */
  private static Map<FailureGroup, List<MemberFailure>> byKind(
      List<MemberFailure> failures, Optional<Integer> rank) {
    Map<String, List<MemberFailure>> equal =
        failures.stream()
            .sorted(Comparator.comparing(MemberFailure::at))
            .collect(Collectors.groupingBy(failure -> failure.ofRank().kind()));
    Map<FailureGroup, List<MemberFailure>> byKind = new LinkedHashMap<>();
    FailureGroup.of(failures.stream().map(MemberFailure::ofRank).toList()).stream()
        .sorted(
            Comparator.comparing((FailureGroup group) -> group.first().isAboutPeer())
                .thenComparing(group -> rank.filter(group.ranks()::contains).isEmpty())
                .thenComparing(group -> group.first().at()))
        .forEach(group -> byKind.put(group, equal.get(group.first().kind())));
    return byKind;
  }

  private static String message(
      String mesh, String why, Map<FailureGroup, List<MemberFailure>> failures) {
    List<String> lines = new ArrayList<>();
    failures.forEach((group, equal) -> lines.add(equal.get(0) + group.others()));
    int others = lines.size() - 1;
    return lines.get(0)
        + "\n  so mesh "
        + mesh
        + " has failed"
        + why
        + lines.stream()
            .skip(1)
            .limit(MAX_LISTED)
            .map("\n  then "::concat)
            .collect(Collectors.joining())
        + (others <= MAX_LISTED ? "" : "\n  then " + (others - MAX_LISTED) + " more");
  }
}
