package io.rankmesh.report;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

class WorldReportTest {
  @Test
  @DisplayName(
      "SA-8: a world is shown with the health of each rank, and the stderr of exited procs")
  void showsAWorldToPeople() {
    assertThat(WorldReport.of(Scenes.UNHEALTHY).text())
        .isEqualTo(
            """
            world train is UNHEALTHY since 2026-11-21T17:00:00Z
            shape host=1,slot=3, 3 ranks
            labels team=a

            HOST          NODE
            hosttrain[0]  akka://mesh@10.0.0.1:25521

            PROC      HEALTH                       PID  NODE                        LABELS
            train[0]  ALIVE                       4711  akka://mesh@10.0.0.1:25521  gpu=h1
            train[1]  EXITED: exited with code 3    12  akka://mesh@10.0.0.1:25521  -
            train[2]  waiting for a host             -  -                           -

            last stderr lines of train[1]:
              no license
              ?[31mbye""");
  }

  @Test
  @DisplayName("SA-8: a world as JSON has every key, in one line")
  void showsAWorldToPrograms() {
    assertThat(WorldReport.of(Scenes.UNHEALTHY).jsonLine())
        .isEqualTo(
            "{'name':'train','status':'UNHEALTHY','since':'2026-11-21T17:00:00Z',"
                .concat("'shape':'host=1,slot=3','size':3,'labels':{'team':'a'},")
                .concat(
                    "'hosts':[{'host':'hosttrain[0]','node':'" + Scenes.NODE + "','ranks':'0-2'}],")
                .concat("'procs':[{'proc':'train[0]','rank':0,'health':'ALIVE','cause':null,")
                .concat("'stderr':[],'pid':4711,'node':'" + Scenes.NODE + "',")
                .concat("'labels':{'gpu':'h1'}},")
                .concat("{'proc':'train[1]','rank':1,'health':'EXITED',")
                .concat("'cause':'exited with code 3','stderr':['no license','\\u001B[31mbye'],")
                .concat("'pid':12,'node':'" + Scenes.NODE + "','labels':{}}],")
                .concat("'pending':[{'first':'train[2]','last':'train[2]','count':1,")
                .concat("'activity':'waiting for a host'}],'problems':{'causes':[],'omitted':0,")
                .concat("'restarts':null,'withoutHost':'','keptUntil':null}}")
                .replace('\'', '"'));
  }

  @Test
  @DisplayName("SA-4: a world that has not been created has no size")
  void showsAWorldThatIsAwaited() {
    Report report = WorldReport.of(Scenes.AWAITING);

    assertThat(report.text()).isEqualTo("world a is AWAITING_CREATION\nshape unknown");
    assertThat(report.jsonLine()).contains("\"shape\":\"unknown\",\"size\":null", "\"since\":null");
  }

  @Test
  @DisplayName("SA-8: a list has a row per world")
  void listsWorlds() {
    Report report = WorldReport.list(Scenes.snapshot(Scenes.AWAITING, Scenes.UNHEALTHY));

    assertThat(report.text())
        .isEqualTo(
            """
            WORLD  STATUS             SHAPE          HOSTS  PROCS  LABELS
            a      AWAITING_CREATION  unknown            0  0/?    -
            train  UNHEALTHY          host=1,slot=3      1  1/3    team=a""");
    assertThat(report.jsonLine())
        .startsWith("{\"worlds\":[{\"name\":\"a\",\"status\":\"AWAITING_CREATION\"")
        .endsWith("\"hostCount\":1,\"joinedCount\":2,\"aliveCount\":1}]}");
  }

  @Test
  void reportsAnEmptyResult() {
    assertThat(WorldReport.list(Scenes.snapshot()).text()).isEqualTo("there are no worlds");
    assertThat(WorldReport.list(Scenes.snapshot()).jsonLine()).isEqualTo("{\"worlds\":[]}");
  }
}
