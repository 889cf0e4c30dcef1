package io.rankmesh.internal.compute.closure;

import akka.actor.typed.ActorSystem;
import com.fasterxml.jackson.annotation.JsonTypeName;
import io.rankmesh.internal.compute.transport.LargeValues;
import java.util.List;

/**
 * The static fields that are inputs of a function, as its driver has them.
 *
 * @param classes the application's classes whose instances the digests cover
 * @param values the serialized map from the name of a field to its serialized, optional value, or a
 *     reference of {@link LargeValues} to it. A rank fetches it only if a digest is new to it.
 */
@JsonTypeName("closure.static-values")
public record StaticValues(List<Entry> fields, List<String> classes, byte[] values) {
  /**
   * One field.
   *
   * @param digest its {@link DataDigest}
   * @param identity the identity hash code of its object in the driver; 0 for a plain value
   * @param isUnset whether it is empty or has its initial value. Actors on the ranks may have set
   *     it.
   * @param isShared whether functions change it too, so that the driver's value is only the first
   */
  @JsonTypeName("closure.static-values.entry")
  public record Entry(
      String owner, String name, long digest, int identity, boolean isUnset, boolean isShared) {
    @Override
    public String toString() {
      return owner + "." + name;
    }
  }

  StaticValues offer(ActorSystem<?> system) {
    return new StaticValues(fields, classes, LargeValues.offer(system, values));
  }
}
