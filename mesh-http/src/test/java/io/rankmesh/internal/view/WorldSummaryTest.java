package io.rankmesh.internal.view;

import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.admin.PendingRanks;
import io.rankmesh.admin.ProcHealth;
import io.rankmesh.admin.WorldSnapshot;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

class WorldSummaryTest {
  @Test
  @DisplayName(
      "SA-8: a world is shown with the health of each rank, and the stderr of exited procs")
  void showsAWorldToPeople() {
    assertThat(Rendered.world(Scenes.UNHEALTHY).text())
        .isEqualToNormalizingWhitespace(
            """
            world train is UNHEALTHY since 2026-11-21T17:00:00Z
            shape host=1,slot=3, 3 ranks
            labels team=a

            HOST            RANKS
            10.0.0.1:25521  0-2

            PROC      HEALTH                       PID  NODE                        LABELS
            train[0]  ALIVE                       4711  akka://mesh@10.0.0.1:25521  gpu=h1
            train[1]  EXITED: exited with code 3    12  akka://mesh@10.0.0.1:25521  -
            train[2]  waiting for a host             -  -                           -

            last stderr lines of train[1]:
              no license
              ?[31mbye\
            """);
  }

  @Test
  @DisplayName("SA-8: a rank that has completed before a takeover is not shown as starting")
  void showsRanksThatHaveEndedWithoutJoining() {
    var ended =
        new PendingRanks(
            Scenes.TRAIN.proc(2), 1, "", Optional.of(new ProcHealth.Completed()), 0, 0);
    WorldSnapshot world = Scenes.UNHEALTHY;

    assertThat(Rendered.world(world.with(world.hosts(), world.procs(), List.of(ended))).jsonLine())
        .contains("\"COMPLETED\":1", "■×✓")
        .doesNotContain("PENDING");
  }

  @Test
  @DisplayName("SA-8: a world as JSON has every key, in one line")
  void showsAWorldToPrograms() {
    assertThat(Rendered.world(Scenes.UNHEALTHY).jsonLine())
        .isEqualTo(
            "{'name':'train','uid':'none','status':'UNHEALTHY','since':'2026-11-21T17:00:00Z',"
                .concat("'shape':'host=1,slot=3','size':3,'labels':{'team':'a'},")
                .concat("'ranks':{'LOST':1,'PENDING':1,'ALIVE':1},")
                .concat("'hosts':[{'host':'hosttrain[0]','node':'" + Scenes.NODE + "',")
                .concat("'lost':false,'ranks':'0-2','states':'■×▲'}],")
                .concat("'pending':[{'first':'train[2]','last':'train[2]','count':1,")
                .concat("'activity':'waiting for a host'}],'problems':{'causes':[],'omitted':0,")
                .concat("'restarts':null,'withoutHost':'','hostProblems':null,'keptUntil':null},")
                .concat("'procs':[{'proc':'train[0]','rank':0,'health':'ALIVE','cause':null,")
                .concat("'stderr':[],'pid':4711,'node':'" + Scenes.NODE + "',")
                .concat("'labels':{'gpu':'h1'}},")
                .concat("{'proc':'train[1]','rank':1,'health':'EXITED',")
                .concat("'cause':'exited with code 3','stderr':['no license','\\u001B[31mbye'],")
                .concat("'pid':12,'node':'" + Scenes.NODE + "','labels':{}}],'service':null}")
                .replace('\'', '"'));
  }

  @Test
  @DisplayName("SA-4: a world that has not been created has no size")
  void showsAWorldThatIsAwaited() {
    Rendered report = Rendered.world(Scenes.AWAITING);

    assertThat(report.text()).isEqualTo("world a is AWAITING_CREATION\nshape unknown");
    assertThat(report.jsonLine()).contains("\"shape\":\"unknown\",\"size\":null", "\"since\":null");
  }

  @Test
  @DisplayName("SA-8: a list has a row per world")
  void listsWorlds() {
    Rendered report = Rendered.worlds(Scenes.snapshot(Scenes.AWAITING, Scenes.UNHEALTHY));

    assertThat(report.text())
        .isEqualTo(
            """
            WORLD  STATUS             SHAPE          HOSTS  PROCS  LABELS
            a      AWAITING_CREATION  unknown            0  0/?    -
            train  UNHEALTHY          host=1,slot=3      1  1/3    team=a\
            """);
    assertThat(report.jsonLine())
        .startsWith(
            "{\"worlds\":[{\"name\":\"a\",\"uid\":\"none\",\"status\":\"AWAITING_CREATION\"")
        .contains("\"ranks\":{\"LOST\":1,\"PENDING\":1,\"ALIVE\":1}")
        .doesNotContain("procs");
  }

  @Test
  void reportsAnEmptyResult() {
    assertThat(Rendered.worlds(Scenes.snapshot()).text()).isEqualTo("there are no worlds");
    assertThat(Rendered.worlds(Scenes.snapshot()).jsonLine()).isEqualTo("{\"worlds\":[]}");
  }
}
