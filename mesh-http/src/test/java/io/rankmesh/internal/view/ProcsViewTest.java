package io.rankmesh.internal.view;

import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.admin.PendingRanks;
import io.rankmesh.internal.diagnostics.Inspection;
import io.rankmesh.internal.diagnostics.WorldUsage;
import io.rankmesh.internal.diagnostics.WorldUsage.Measure;
import io.rankmesh.internal.diagnostics.WorldUsage.Usage;
import io.rankmesh.topology.RankSet;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

class ProcsViewTest {
  @Test
  @DisplayName("PA-16, SA-22: ps has a row per proc, with the state that its host reports")
  void showsEveryProc() {
    List<Usage> samples =
        List.of(
            new Usage(RankSet.range(0, 1), false, Map.of(Measure.CPU, 1.5)),
            new Usage(RankSet.range(0, 1), true, Map.of(Measure.MEMORY, 3e8)),
            new Usage(RankSet.range(1, 2), false, Map.of(Measure.MEMORY, 1e8)));
    WorldUsage usage = new WorldUsage(Scenes.TRAIN, Instant.EPOCH, samples, List.of());

    assertThat(Rendered.procs(Inspections.FULL, Map.of(Scenes.TRAIN, usage), false).text())
        .isEqualTo(
            """
            PROC      HOST             PID  UPTIME   CPU    MEMORY  ACTORS       STATUS
            train[0]  10.0.0.1:25521  4711  2m 3s   150%  286 MiB*  3, 1 failed  READY
            train[1]  10.0.0.1:25521    12  -          -         -  -            FAILED: exited with code 3
            train[2]  -                  -  -          -         -  -            waiting for a host
            * of a JVM that several ranks share\
            """);
  }

  @Test
  @DisplayName("SA-22: a proc that did not reply is listed with the data of the control plane")
  void showsAProcWithoutReply() {
    assertThat(Rendered.procs(Inspections.SILENT, Map.of(), false).text())
        .isEqualTo(
            """
            PROC      HOST             PID  UPTIME  CPU  MEMORY  ACTORS  STATUS
            train[0]  10.0.0.1:25521  4711  -         -       -  -       ALIVE, no reply within 2 s
            train[1]  10.0.0.1:25521    12  -         -       -  -       EXITED: exited with code 3
            train[2]  -                  -  -         -       -  -       waiting for a host

            host 10.0.0.1:25521: no reply within 2 s\
            """);
  }

  @Test
  @DisplayName("PA-16: procs as JSON have every key, in one line")
  void showsProcsToPrograms() {
    assertThat(Rendered.procs(Inspections.FULL, Map.of(), false).jsonLine())
        .startsWith(
            "{'procs':[{'proc':'train[0]','world':'train','rank':0,'host':'hosttrain[0]',"
                .concat("'node':'" + Scenes.NODE + "','pid':4711,'state':'READY',")
                .concat("'health':'ALIVE','cause':null,'replied':true,'uptimeMs':123000,")
                .concat("'liveActors':3,'failedActors':1,'usage':{'shared':[],'cpu':null,")
                .replace('\'', '"'))
        .endsWith(
            "'pending':[{'first':'train[2]','last':'train[2]','count':1,"
                .concat("'activity':'waiting for a host'}],'unresponsiveHosts':[]}")
                .replace('\'', '"'));
    assertThat(Rendered.procs(Inspections.SILENT, Map.of(), false).jsonLine())
        .contains("\"state\":null,\"health\":\"EXITED\",\"cause\":\"exited with code 3\"")
        .endsWith(
            "\"unresponsiveHosts\":[{\"host\":\"hosttrain[0]\",\"node\":\""
                + Scenes.NODE
                + "\",\"ranks\":\"0-2\"}]}");
  }

  @Test
  @DisplayName("HA-4: the reason why a rank was lost before it joined is one line, without stderr")
  void showsPendingRanksBriefly() {
    assertThat(Words.firstLine("waiting for a host")).isEqualTo("waiting for a host");
    assertThat(Words.firstLine("lost: it exited with code 3; last lines of stderr:\n  a; b"))
        .isEqualTo("lost: it exited with code 3");
    assertThat(TextRenderer.range(WorldSummary.Pending.of(pending(2, "x"))))
        .isEqualTo("train[2] to train[3]");
  }

  private static PendingRanks pending(int count, String doing) {
    return new PendingRanks(Scenes.TRAIN.proc(2), count, doing);
  }

  @Test
  void reportsAnEmptyResult() {
    assertThat(
            Rendered.procs(
                    new Inspection(Scenes.snapshot(), Map.of(), Map.of(), Inspections.TIMEOUT),
                    Map.of(),
                    false)
                .text())
        .isEqualTo("there are no worlds");
    assertThat(
            Rendered.procs(
                    new Inspection(
                        Scenes.snapshot(Scenes.AWAITING), Map.of(), Map.of(), Inspections.TIMEOUT),
                    Map.of(),
                    false)
                .text())
        .isEqualTo("there are no procs");
  }

  @Test
  @DisplayName("PA-16, PA-18: ps lists actors on request, with their failures and activities")
  void listsActors() {
    Rendered report = Rendered.procs(Inspections.FULL, Map.of(), true);

    assertThat(report.text())
        .endsWith(
            """
            ACTOR             TYPE     STATUS
            train[0].bad[0]   learner  FAILED: IllegalStateException: boom   in step 7
            train[0].busy[0]  learner  RUNNING, handling Learn for 12 s, at Net.fit
            train[0].fine[0]  learner  RUNNING
            train[0].past[0]  learner  STOPPED\
            """);
    assertThat(report.jsonLine().replace('"', '\''))
        .contains(
            "'actors':[{'actor':'train[0].bad[0]','type':'learner','status':'FAILED',"
                + "'cause':'IllegalStateException: boom\\n  in step 7','activity':null,",
            "'children':{'count':5,'names':['loader','writer']}");
  }
}
