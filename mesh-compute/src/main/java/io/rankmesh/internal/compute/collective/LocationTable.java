package io.rankmesh.internal.compute.collective;

import com.fasterxml.jackson.annotation.JsonTypeName;
import java.util.List;

/**
 * The {@link Location} of each member of an actor mesh, by index. Every member gets a copy, so each
 * address is listed only once.
 *
 * @param nodes the position of each member's address in {@code addresses}
 */
@JsonTypeName("location-table")
public record LocationTable(List<String> addresses, int[] nodes, long[] ids) {
  public static LocationTable of(List<Location> members) {
    List<String> addresses = members.stream().map(Location::address).distinct().toList();
    return new LocationTable(
        addresses,
        members.stream().map(Location::address).mapToInt(addresses::indexOf).toArray(),
        members.stream().mapToLong(Location::id).toArray());
  }

  Location get(int index) {
    return new Location(addresses.get(nodes[index]), ids[index]);
  }
}
