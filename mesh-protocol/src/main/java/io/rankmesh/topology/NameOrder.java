package io.rankmesh.topology;

import java.util.Comparator;
import java.util.Optional;

/**
 * The order of names. The comparator is not a constant of {@link MeshName}, because the
 * initialization of each subtype would then initialize the comparator first.
 */
final class NameOrder {
  static final Comparator<MeshName> ORDER =
      Comparator.comparing((MeshName name) -> name.world().name())
          .thenComparing(name -> name.proc().map(proc -> proc.rank().value()), absentFirst())
          .thenComparing(name -> name.actor().map(ActorId::name), absentFirst())
          .thenComparing(name -> name.actor().map(ActorId::pid), absentFirst())
          .thenComparing(name -> name.port().map(PortId::index), absentFirst());

  private NameOrder() {}

  private static <T extends Comparable<T>> Comparator<Optional<T>> absentFirst() {
    return (a, b) -> {
      if (a.isPresent() && b.isPresent()) {
        return a.get().compareTo(b.get());
      }
      return Boolean.compare(a.isPresent(), b.isPresent());
    };
  }
}
