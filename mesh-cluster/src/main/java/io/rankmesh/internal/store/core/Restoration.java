package io.rankmesh.internal.store.core;

import io.rankmesh.internal.protocol.WorldRecord;
import io.rankmesh.protocol.Epoch;
import io.rankmesh.protocol.host.ClusterNode;
import io.rankmesh.topology.WorldUid;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Decides which worlds a mesh keeps when it is restored from a backup or a store, and converts
 * their records. The records still list the old hosts, so that the new control plane waits until
 * the ranks there have stopped.
 */
public final class Restoration {
  private static final Pattern RESTORED =
      Pattern.compile(".+-restored-(?<epoch>\\d{1,18})-from-(?<original>.+)");

  private Restoration() {}

  /**
   * Returns the id of a restored mesh. All its nodes learn the id, and thus which meshes it
   * succeeds.
   */
  public static String meshId(UUID random, String source, Epoch epoch) {
    return random + "-restored-" + epoch.value() + "-from-" + original(source);
  }

  /**
   * Returns whether a mesh was restored from another, or from the same original at a later time.
   */
  public static boolean succeeds(String mesh, String other) {
    return original(mesh).equals(original(other)) && restoredAt(mesh) > restoredAt(other);
  }

  public static boolean isRestored(String mesh) {
    return RESTORED.matcher(mesh).matches();
  }

  private static String original(String mesh) {
    Matcher id = RESTORED.matcher(mesh);
    return id.matches() ? id.group("original") : mesh;
  }

  private static long restoredAt(String mesh) {
    Matcher id = RESTORED.matcher(mesh);
    return id.matches() ? Long.parseLong(id.group("epoch")) : Long.MIN_VALUE;
  }

  /**
   * Returns why a world is left out when its mesh is restored; empty if the world is restored too.
   */
  public static Optional<String> whyLeftOut(WorldRecord.Created world) {
    if (world.ending().isPresent()) {
      return Optional.of("it was stopping");
    }
    return world
        .request()
        .creator()
        .map(creator -> "it stops with the application that created it");
  }

  /** Returns the world with a new uid, so that no client of the old mesh can act on it. */
  public static WorldRecord.Created continued(WorldRecord.Created world, WorldUid uid) {
    return new WorldRecord.Created(
        world.version(),
        world.request().withUid(uid),
        world.newestStoppedIncarnation(),
        world.restarts(),
        world.changes(),
        world.status(),
        world.hasBeenLive(),
        world.hosts(),
        world.ranks(),
        world.group(),
        world.deaths(),
        world.failures(),
        world.absences(),
        world.replicas(),
        world.evictionAt(),
        world.ending());
  }

  /**
   * Returns the record of a world that is not restored. It keeps the world's name taken while the
   * old ranks may be running.
   */
  public static WorldRecord.Ended leftOut(WorldRecord.Created world, Instant now) {
    List<ClusterNode> hosts = hosts(world);
    return new WorldRecord.Ended(
        world.version(),
        world.world(),
        world.request().uid(),
        world.newestStoppedIncarnation(),
        now,
        List.of(),
        Optional.of(new WorldRecord.UnconfirmedStop(hosts, world.request().gracePeriod(), false))
            .filter(stop -> !hosts.isEmpty()));
  }

  /** Returns the hosts on which ranks of a world may be running. */
  public static List<ClusterNode> hosts(WorldRecord record) {
    if (record instanceof WorldRecord.Created world) {
      return world.hosts().stream().map(host -> host.host().clusterNode()).distinct().toList();
    }
    return record instanceof WorldRecord.Ended ended
        ? ended.unconfirmedStop().map(WorldRecord.UnconfirmedStop::hosts).orElse(List.of())
        : List.of();
  }
}
