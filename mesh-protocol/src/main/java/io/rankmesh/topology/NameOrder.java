package io.rankmesh.topology;

import java.util.Comparator;
import java.util.Optional;

/**
 * The order of names. The comparator is not a constant of {@link MeshName}, because the
 * initialization of each subtype would then initialize the comparator first.
 */
final class NameOrder {
  private static final Comparator<MeshName> ORDER =
      Comparator.comparing((MeshName name) -> name.world().name())
          .thenComparing(name -> name.proc().map(proc -> proc.rank().value()), absentFirst())
          .thenComparing(name -> name.actor().map(ActorId::name), absentFirst())
          .thenComparing(name -> name.actor().map(ActorId::pid), absentFirst())
          .thenComparing(name -> name.port().map(PortId::index), absentFirst());

  private NameOrder() {}

  /** Worlds and procs are the keys of busy maps, so they are compared without any allocation. */
  static int compare(MeshName a, MeshName b) {
    if (a instanceof WorldId one && b instanceof WorldId other) {
      return one.name().compareTo(other.name());
    } else if (a instanceof ProcId one && b instanceof ProcId other) {
      int byWorld = compare(one.world(), other.world());
      return byWorld != 0 ? byWorld : Integer.compare(one.rank().value(), other.rank().value());
    }
    return ORDER.compare(a, b);
  }

  private static <T extends Comparable<T>> Comparator<Optional<T>> absentFirst() {
    return (a, b) -> {
      if (a.isPresent() && b.isPresent()) {
        return a.get().compareTo(b.get());
      }
      return Boolean.compare(a.isPresent(), b.isPresent());
    };
  }
}
