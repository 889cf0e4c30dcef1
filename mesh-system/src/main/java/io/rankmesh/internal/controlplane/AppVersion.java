package io.rankmesh.internal.controlplane;

import akka.util.Version;
import io.rankmesh.internal.controlplane.core.state.HostVersion;

/**
 * An {@code akka.cluster.app-version}, in Akka's order, so that ranks move to the same nodes as the
 * shards of Cluster Sharding.
 *
 * @param text a version that Akka accepts, as it must for a node to start
 */
public record AppVersion(String text) implements HostVersion {
  @Override
  public int compareTo(HostVersion other) {
    Version own = new Version(text);
    Version others = new Version(other.text());
    int order = own.compareTo(others);
    // For Akka, each of 1.0.0 and 1.0.0-RC1 is older than the other, which can make a sort throw.
    // It means the release to be newer.
    boolean isContradictory = order < 0 && others.compareTo(own) < 0;
    return isContradictory && text.matches("[0-9.]+") ? 1 : order;
  }
}
