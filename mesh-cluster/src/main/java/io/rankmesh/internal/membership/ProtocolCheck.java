package io.rankmesh.internal.membership;

import akka.cluster.ConfigValidation;
import akka.cluster.Invalid;
import akka.cluster.JoinConfigCompatChecker;
import akka.cluster.Valid$;
import com.typesafe.config.Config;
import java.util.List;
import java.util.stream.Stream;
import scala.collection.immutable.Seq;
import scala.jdk.javaapi.CollectionConverters;

/**
 * Refuses a node that wants to join a cluster with a different protocol version. Akka calls this
 * check on the node and in the cluster. Nodes of an application that do not use the mesh may join.
 */
public final class ProtocolCheck extends JoinConfigCompatChecker {
  /**
   * A setting that a joining node must send, or nodes with Cluster Sharding refuse it. Akka sends
   * only the settings that a check requires.
   */
  private static final String SHARDING = "akka.cluster.sharding.state-store-mode";

  @Override
  public Seq<String> requiredKeys() {
    return CollectionConverters.asScala(
            Stream.concat(MeshVersion.KEYS.stream(), Stream.of(SHARDING)).toList())
        .toSeq();
  }

  @Override
  public ConfigValidation check(Config other, Config own) {
    MeshVersion mine = MeshVersion.of(own);
    MeshVersion theirs = other.hasPath("mesh.protocol") ? MeshVersion.of(other) : mine;
    return theirs.worksWith(mine)
        ? Valid$.MODULE$
        : new Invalid(
            CollectionConverters.asScala(List.of(theirs + " can't work with " + mine)).toSeq());
  }
}
