package io.rankmesh.internal.store;

import io.rankmesh.admin.CodeJar;
import io.rankmesh.admin.Environment;
import io.rankmesh.admin.FailureGroup;
import io.rankmesh.admin.ProcExit;
import io.rankmesh.admin.ProcHealth;
import io.rankmesh.admin.RankFailure;
import io.rankmesh.admin.WorldCause;
import io.rankmesh.admin.WorldProblems;
import io.rankmesh.admin.WorldStatus;
import io.rankmesh.internal.protocol.Assignment;
import io.rankmesh.internal.protocol.Change;
import io.rankmesh.internal.protocol.Change.Progress;
import io.rankmesh.internal.protocol.ChangeRecord;
import io.rankmesh.internal.protocol.HostNode;
import io.rankmesh.internal.protocol.RankGoal;
import io.rankmesh.internal.protocol.WorldRecord;
import io.rankmesh.protocol.Epoch;
import io.rankmesh.protocol.Epoch.RecordVersion;
import io.rankmesh.protocol.host.ProcessGroup.Rendezvous;
import io.rankmesh.protocol.host.ProcessGroup.RestartCounts;
import io.rankmesh.protocol.system.ProcLifecycle;
import io.rankmesh.protocol.system.Recovery;
import io.rankmesh.protocol.system.WorldRequest;
import io.rankmesh.topology.HostId;
import io.rankmesh.topology.Incarnation;
import io.rankmesh.topology.Labels;
import io.rankmesh.topology.ProcAddress;
import io.rankmesh.topology.RankSet;
import io.rankmesh.topology.Shape;
import io.rankmesh.topology.WorldId;
import io.rankmesh.topology.WorldRef;
import io.rankmesh.topology.WorldUid;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.IntStream;

/** Sample records of worlds. */
public final class Records {
  private static final Instant NOW = Instant.parse("2026-02-03T04:05:06.789012345Z");

  /** The version of all records. */
  static final RecordVersion VERSION = new RecordVersion(new Epoch(7), 3);

  private Records() {}

  /** Returns the record of an unhealthy world, with a value for each field. */
  public static WorldRecord.Created world(String name, int hosts) {
    return world(name, hosts, List.of());
  }

  /** Returns the record of a world with jars, whose hashes no compression shrinks. */
  static WorldRecord.Created withJars(String name, int jars) {
    Random random = new Random(name.hashCode());
    List<CodeJar> code = new ArrayList<>();
    for (int i = 0; i < jars; i++) {
      byte[] hash = new byte[32];
      random.nextBytes(hash);
      code.add(new CodeJar("library-" + i + ".jar", HexFormat.of().formatHex(hash), 1));
    }
    return world(name, 2, code);
  }

  private static WorldRecord.Created world(String name, int hosts, List<CodeJar> code) {
    WorldId world = new WorldId(name);
    return new WorldRecord.Created(
        VERSION,
        new WorldRequest(
            new WorldUid("request-7"),
            world,
            Shape.parse("host=" + hosts + ",slot=4"),
            4,
            new Environment.Jvm(List.of("-Xmx1g", "-XX:+UseSerialGC"), code),
            Labels.of("team", "vision"),
            Labels.of("gpu", "a100"),
            new Recovery.Respawn(3, Duration.ofMinutes(10), false),
            ProcLifecycle.MANAGING_SYSTEM,
            Duration.ofSeconds(30),
            Optional.of(new ProcAddress("akka://driver@10.0.0.9:25520/system/mesh-create-1#7"))),
        5,
        List.of(
            new WorldRecord.Restart(
                RankSet.range(1, 2), new RankGoal(9, RankGoal.Cause.MOVE, Optional.of(0), true))),
        List.of(
            new ChangeRecord(
                "request-8",
                8,
                new Change.Restart(new WorldRef(world, new WorldUid("request-7")), RankSet.none()),
                RankSet.range(0, 1),
                Optional.of(new Progress.Reached(RankSet.range(0, 1))))),
        new WorldStatus.Unhealthy(NOW),
        true,
        IntStream.range(0, hosts).mapToObj(rank -> host(world, rank)).toList(),
        List.of(
            new WorldRecord.Ranks(
                RankSet.range(1, 4 * hosts),
                new Assignment(
                    true, Optional.empty(), 3, 0, Assignment.Phase.ACTIVE, Optional.empty())),
            new WorldRecord.Ranks(
                RankSet.range(0, 1),
                new Assignment(
                    true,
                    Optional.of(hosts),
                    9,
                    9,
                    Assignment.Phase.FAILED,
                    Optional.of(
                        new ProcHealth.Exited(
                            new ProcExit(
                                new ProcExit.Outcome.Signaled(9), List.of("out of memory"))))))),
        new WorldRecord.Group(
            Optional.of(new Rendezvous("10.0.0.1", 29_500, 4)),
            RestartCounts.NONE.restarted(RankSet.range(0, 1)),
            true),
        List.of(new WorldRecord.Death(0, NOW, "was killed by signal 9")),
        FailureGroup.of(
            List.of(RankFailure.ofProc(world.proc(2), new ProcHealth.Expired(), NOW, "node", 7))),
        List.of(new WorldRecord.Absence(11, RankSet.range(2, 3), NOW)),
        /* replicas= */ Optional.empty(),
        Optional.of(NOW.plusSeconds(30)),
        Optional.of(
            new WorldRecord.Ending(
                Optional.of(WorldProblems.of(new WorldCause.CreatorLost("node", "has terminated"))),
                false,
                Optional.of(Duration.ofSeconds(5)))));
  }

  static WorldRecord.Ended ended(String name, Instant at) {
    return new WorldRecord.Ended(
        VERSION, new WorldId(name), WorldUid.NONE, 9, at, List.of(), Optional.empty());
  }

  private static WorldRecord.Host host(WorldId world, int rank) {
    String node = "akka://mesh@10.0." + rank / 256 + "." + rank % 256 + ":" + (30000 + rank);
    return new WorldRecord.Host(
        rank,
        new HostNode(
            node,
            new Incarnation(1_769_999_999_999L + 7919L * rank, 0x9E3779B97F4A7C15L * (rank + 1)),
            Optional.of(HostId.of(world, rank)),
            new ProcAddress(node + "/system/mesh-host")));
  }

  /** Returns the record of a world with a jar, which neither is stopping nor has an owner. */
  public static WorldRecord.Created waitingForHosts(String name) {
    WorldRecord.Created sample = withJars(name, 1);
    WorldRequest owned = sample.request();
    WorldRequest request =
        new WorldRequest(
            owned.uid(),
            owned.world(),
            owned.shape(),
            owned.procsPerHost(),
            owned.environment(),
            owned.labels(),
            owned.procLabels(),
            owned.recovery(),
            owned.lifecycle(),
            owned.gracePeriod(),
            Optional.empty());
    return new WorldRecord.Created(
        VERSION,
        request,
        5,
        List.of(),
        List.of(),
        sample.status(),
        false,
        List.of(),
        List.of(),
        sample.group(),
        List.of(),
        List.of(),
        List.of(),
        /* replicas= */ Optional.empty(),
        Optional.empty(),
        Optional.empty());
  }
}
