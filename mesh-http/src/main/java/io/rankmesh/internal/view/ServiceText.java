package io.rankmesh.internal.view;

import io.rankmesh.internal.settings.Sizes;
import io.rankmesh.service.ServiceNode;
import io.rankmesh.service.ServiceStatus;
import io.rankmesh.service.ServiceStatus.Replica;
import io.rankmesh.service.ServiceStatus.Shard;
import io.rankmesh.service.ShardHealth;
import io.rankmesh.topology.RankSet;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Renders the shards and nodes of a service for a terminal. */
final class ServiceText {
  private ServiceText() {}

  static String of(ServiceStatus service) {
    return Words.blocks(
        List.of(summary(service), overrides(service), nodes(service), replicas(service)));
  }

  private static String summary(ServiceStatus service) {
    return "%s: %s complete, %s with too few replicas, %s down"
        .formatted(
            Words.count(service.shards().size(), "shard"),
            count(service, ShardHealth.COMPLETE),
            count(service, ShardHealth.UNDER_REPLICATED),
            count(service, ShardHealth.DOWN));
  }

  /** Lists the shards whose number of replicas an operator has set. */
  private static String overrides(ServiceStatus service) {
    return service.shards().stream()
        .filter(Shard::isOverridden)
        .collect(
            Collectors.groupingBy(
                Shard::wantedReplicas,
                TreeMap::new,
                Collectors.mapping(Shard::index, Collectors.toList())))
        .entrySet()
        .stream()
        .map(group ->
            "%s %s: set to %s, whatever the nodes declare"
                .formatted(
                    group.getValue().size() == 1 ? "shard" : "shards",
                    RankSet.of(group.getValue()),
                    Words.count(group.getKey(), "replica")))
        .collect(Collectors.joining("\n"));
  }

  private static long count(ServiceStatus service, ShardHealth health) {
    return service.shards().stream().filter(shard -> shard.health() == health).count();
  }

  private static String nodes(ServiceStatus service) {
    Table table =
        new Table("NODE", "ZONE", "VERSION", "DECLARES", "LARGEST", "USED", "FREE", "READY");
    for (ServiceNode node : service.nodes()) {
      table.row(
          Words.address(node.node()),
          node.zone().orElse("-"),
          node.version(),
          node.declaredReplicas().map(count -> Words.count(count, "replica")).orElse("-"),
          size(node.rankBytes()),
          size(node.usedBytes()),
          size(node.freeBytes()),
          node.whyNotReady()
              .map(why -> "no, because " + why.explanation(Optional.empty()))
              .orElse("yes"));
    }
    return table.textOr("");
  }

  private static Table.Quantity size(long bytes) {
    return new Table.Quantity(Sizes.format((double) bytes));
  }

  private static String replicas(ServiceStatus service) {
    Table table = new Table("SHARD", "REPLICA", "RANK", "MEMBER", "NODE", "ZONE", "HELD BY");
    for (Shard shard : service.shards()) {
      for (Replica replica : shard.replicas()) {
        table.row(
            shard.index(),
            replica.number(),
            replica.rank(),
            replica.state(),
            replica.node().map(Words::address).orElse("-"),
            replica.zone().orElse("-"),
            replica.waitsFor().map(Enum::name).orElse("-"));
      }
    }
    return table.text();
  }
}
