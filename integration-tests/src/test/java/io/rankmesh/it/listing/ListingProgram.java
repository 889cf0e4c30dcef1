package io.rankmesh.it.listing;

import io.rankmesh.Mesh;
import io.rankmesh.admin.SnapshotFilter;
import java.io.IOException;

/** Connects, and counts the worlds when its input ends. */
public final class ListingProgram {
  private ListingProgram() {}

  public static void main(String[] arguments) throws IOException {
    try (Mesh mesh = Mesh.connect()) {
      System.out.println("connected");
      System.in.readAllBytes();
      System.out.println("worlds: " + mesh.snapshot(SnapshotFilter.all()).join().worlds().size());
    }
  }
}
