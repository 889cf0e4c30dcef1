package io.rankmesh.internal.compute.closure;

import com.fasterxml.jackson.annotation.JsonTypeName;
import java.util.List;

/**
 * The static fields that are inputs of a function, as its driver has them.
 *
 * @param classes the application's classes whose instances the digests cover
 */
@JsonTypeName("closure.static-values")
public record StaticValues(List<Entry> fields, List<String> classes) {
  /**
   * One field.
   *
   * @param digest its {@link DataDigest}
   * @param identity the identity hash code of its object in the driver; 0 for a plain value
   * @param isUnset whether it is empty or has its initial value. Actors on the ranks may have set
   *     it.
   * @param isShared whether functions change it too, so that the driver's value is only the first
   * @param value the serialized, optional value; or no bytes if a rank that needs it must fetch it
   */
  @JsonTypeName("closure.static-values.entry")
  public record Entry(
      String owner,
      String name,
      long digest,
      int identity,
      boolean isUnset,
      boolean isShared,
      byte[] value) {
    /** Returns the name under which the driver offers this value. */
    String key() {
      return key(toString(), digest);
    }

    static String key(String field, long digest) {
      return field + "@" + digest;
    }

    @Override
    public String toString() {
      return owner + "." + name;
    }
  }
}
