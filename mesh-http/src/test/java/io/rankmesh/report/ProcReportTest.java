package io.rankmesh.report;

import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.admin.Inspection;
import io.rankmesh.admin.Measure;
import io.rankmesh.admin.SystemSnapshot;
import io.rankmesh.admin.Usage;
import io.rankmesh.admin.WorldSnapshot.PendingRanks;
import io.rankmesh.admin.WorldUsage;
import io.rankmesh.topology.RankSet;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

class ProcReportTest {
  @Test
  @DisplayName("PA-16, SA-22: ps has a row per proc, with the state that its host reports")
  void showsEveryProc() {
    List<Usage> samples =
        List.of(
            new Usage(RankSet.range(0, 1), false, Map.of(Measure.CPU, 1.5)),
            new Usage(RankSet.range(0, 1), true, Map.of(Measure.MEMORY, 3e8)),
            new Usage(RankSet.range(1, 2), false, Map.of(Measure.MEMORY, 1e8)));
    UsageReport usage =
        new UsageReport(new WorldUsage(Scenes.TRAIN, Instant.EPOCH, samples, List.of()));

    assertThat(ProcReport.list(Inspections.FULL, Map.of(Scenes.TRAIN, usage)).text())
        .isEqualTo(
            """
            PROC      HOST           PID  UPTIME   CPU    MEMORY  ACTORS       STATUS
            train[0]  hosttrain[0]  4711  2m 3s   150%  286 MiB*  3, 1 failed  READY
            train[1]  hosttrain[0]    12  -          -         -  -            FAILED: exited with code 3
            train[2]  -                -  -          -         -  -            waiting for a host
            * of the host's JVM, which its local procs share""");
  }

  @Test
  @DisplayName("SA-22: a proc that did not reply is listed with the data of the control plane")
  void showsAProcWithoutReply() {
    assertThat(ProcReport.list(Inspections.SILENT, Map.of()).text())
        .isEqualTo(
            """
            PROC      HOST           PID  UPTIME  CPU  MEMORY  ACTORS  STATUS
            train[0]  hosttrain[0]  4711  -         -       -  -       ALIVE, no reply within 2 s
            train[1]  hosttrain[0]    12  -         -       -  -       EXITED: exited with code 3
            train[2]  -                -  -         -       -  -       waiting for a host

            hosttrain[0] at akka://mesh@10.0.0.1:25521: no reply within 2 s""");
  }

  @Test
  @DisplayName("PA-16: procs as JSON have every key, in one line")
  void showsProcsToPrograms() {
    assertThat(ProcReport.list(Inspections.FULL, Map.of()).jsonLine())
        .startsWith(
            "{'procs':[{'proc':'train[0]','world':'train','rank':0,'host':'hosttrain[0]',"
                .concat("'node':'" + Scenes.NODE + "','pid':4711,'state':'READY',")
                .concat("'health':'ALIVE','cause':null,'replied':true,'uptimeMs':123000,")
                .concat("'liveActors':3,'failedActors':1,'usage':{'cpu':null,")
                .replace('\'', '"'))
        .endsWith(
            "'pending':[{'first':'train[2]','last':'train[2]','count':1,"
                .concat("'activity':'waiting for a host'}],'unresponsiveHosts':[]}")
                .replace('\'', '"'));
    assertThat(ProcReport.list(Inspections.SILENT, Map.of()).jsonLine())
        .contains("\"state\":null,\"health\":\"EXITED\",\"cause\":\"exited with code 3\"")
        .endsWith(
            "\"unresponsiveHosts\":[{\"host\":\"hosttrain[0]\",\"node\":\""
                + Scenes.NODE
                + "\",\"ranks\":\"0-2\"}]}");
  }

  @Test
  @DisplayName("HA-4: the reason why a rank was lost before it joined is one line, without stderr")
  void showsPendingRanksBriefly() {
    assertThat(ProcReport.firstLine(pending(1, "waiting for a host")))
        .isEqualTo("waiting for a host");
    assertThat(
            ProcReport.firstLine(
                pending(2, "lost: it exited with code 3; last lines of stderr:\n  a; b")))
        .isEqualTo("lost: it exited with code 3");
    assertThat(WorldReport.text(pending(2, "x"))).isEqualTo("train[2] to train[3]");
  }

  private static PendingRanks pending(int count, String doing) {
    return new PendingRanks(Scenes.TRAIN.proc(2), count, doing);
  }

  @Test
  void reportsAnEmptyResult() {
    assertThat(
            ProcReport.list(
                    new Inspection(Scenes.snapshot(), Map.of(), Map.of(), Inspections.TIMEOUT),
                    Map.of())
                .text())
        .isEqualTo("there are no worlds");
    assertThat(
            ProcReport.list(
                    new Inspection(
                        Scenes.snapshot(Scenes.AWAITING), Map.of(), Map.of(), Inspections.TIMEOUT),
                    Map.of())
                .text())
        .isEqualTo("there are no procs");
  }

  @Test
  @DisplayName("PA-16, PA-18: a tree shows hosts, procs and actors, with failures and activities")
  void showsAWorldAsATree() {
    assertThat(ProcReport.tree(Inspections.FULL).text())
        .isEqualTo(
            """
            world train is UNHEALTHY, shape host=1,slot=3
            ├── hosttrain[0]  akka://mesh@10.0.0.1:25521, pid 4000
            │   ├── train[0]  pid 4711, up 2m 3s, READY
            │   │   ├── train[0].bad[0]  learner  FAILED: IllegalStateException: boom
            │   │   │     in step 7
            │   │   ├── train[0].busy[0]  learner  RUNNING, handling Learn for 12 s, at Net.fit
            │   │   ├── train[0].fine[0]  learner  RUNNING
            │   │   │   ├── loader
            │   │   │   ├── writer
            │   │   │   └── and 3 more
            │   │   ├── train[0].past[0]  learner  STOPPED
            │   │   └── and 1 more running actors
            │   └── train[1]  pid 12, FAILED: exited with code 3
            └── not joined
                └── train[2]: waiting for a host""");
  }

  @Test
  @DisplayName("SA-22: a host that did not reply is shown with the procs on its node")
  void showsASilentHost() {
    assertThat(ProcReport.tree(Inspections.SILENT).text())
        .isEqualTo(
            """
            world train is UNHEALTHY, shape host=1,slot=3
            ├── hosttrain[0]  akka://mesh@10.0.0.1:25521: no reply within 2 s
            │   ├── train[0]  pid 4711, ALIVE, no reply within 2 s
            │   └── train[1]  pid 12, EXITED: exited with code 3
            └── not joined
                └── train[2]: waiting for a host""");
  }

  @Test
  @DisplayName("PA-16: a tree as JSON has the same keys for a proc as ps, and its actors")
  void showsATreeToPrograms() {
    assertThat(ProcReport.tree(Inspections.FULL).jsonLine())
        .startsWith(
            "{'worlds':[{'name':'train','status':'UNHEALTHY','shape':'host=1,slot=3',"
                .concat("'hosts':[{'host':'hosttrain[0]','node':'" + Scenes.NODE + "',")
                .concat("'replied':true,'pid':4000}],'procs':[{'proc':'train[0]',")
                .replace('\'', '"'))
        .contains(
            "'failedActors':1,'actors':[{'actor':'train[0].bad[0]','type':'learner',"
                .concat("'status':'FAILED','cause':'IllegalStateException: boom\\n  in step 7',")
                .concat("'activity':null,'asOf':'2026-11-21T17:00:07Z',")
                .concat("'childCount':0,'children':[]},")
                .replace('\'', '"'))
        .contains("\"childCount\":5,\"children\":[\"loader\",\"writer\"]");
  }

  @Test
  void reportsThatThereAreNoWorldsAsATree() {
    Inspection nothing = new Inspection(Scenes.snapshot(), Map.of(), Map.of(), Inspections.TIMEOUT);

    assertThat(ProcReport.tree(nothing).text()).isEqualTo("there are no worlds");
  }

  @Test
  void showsTheHostsThatNoWorldUses() {
    SystemSnapshot idle = new SystemSnapshot(List.of(), List.of("akka://mesh@h:1"), "run-1", 1);
    Inspection nothing = new Inspection(idle, Map.of(), Map.of(), Inspections.TIMEOUT);

    assertThat(ProcReport.tree(nothing).text())
        .isEqualTo("there are no worlds\n\nidle hosts\n└── akka://mesh@h:1");
    assertThat(ProcReport.tree(nothing).jsonLine())
        .isEqualTo("{\"worlds\":[],\"idleHosts\":[\"akka://mesh@h:1\"],\"nodes\":[]}");
  }

  @Test
  @DisplayName("SY-7: the tree ends with the versions of the nodes")
  void showsTheVersions() {
    Inspection upgrade = new Inspection(Scenes.upgrade(), Map.of(), Map.of(), Inspections.TIMEOUT);

    assertThat(ProcReport.tree(upgrade).text())
        .endsWith(
            """
            versions
            ├── 0.1.0  control plane: 10.0.0.1:25520; hosts: 10.0.0.2:25521
            └── 0.2.0  hosts: 10.0.0.3:25521""");
    assertThat(ProcReport.tree(upgrade).jsonLine())
        .endsWith(
            "{'node':'akka://mesh@10.0.0.3:25521','controlPlane':false,'version':'0.2.0'}]}"
                .replace('\'', '"'));
  }
}
