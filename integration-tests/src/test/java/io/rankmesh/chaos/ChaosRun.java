package io.rankmesh.chaos;

import io.rankmesh.chaos.check.Bounds;
import io.rankmesh.chaos.check.Checker;
import io.rankmesh.chaos.check.Verdict;
import io.rankmesh.chaos.fact.Entry;
import io.rankmesh.chaos.fact.Fact;
import io.rankmesh.chaos.fact.Fact.Milestone;
import io.rankmesh.chaos.fact.FactFiles;
import io.rankmesh.chaos.fact.FactLog;
import io.rankmesh.chaos.lab.Lab;
import io.rankmesh.chaos.lab.Netlab;
import io.rankmesh.chaos.lab.NodeLogs;
import io.rankmesh.chaos.lab.NodeSettings;
import io.rankmesh.chaos.lab.Timeline;
import io.rankmesh.chaos.schedule.Schedule;
import io.rankmesh.chaos.workload.Phase;
import io.rankmesh.chaos.workload.PlantedFault;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * One run: starts a mesh, disturbs it, waits until it has recovered, shuts it down and checks the
 * facts.
 */
final class ChaosRun {
  private static final Duration FLOW = Duration.ofSeconds(10);
  private static final Duration REPORT = Duration.ofSeconds(60);
  private static final Duration STAY = Duration.ofSeconds(4);
  private static final Duration END = Duration.ofSeconds(60);

  private final Plan plan;
  private final Timeline timeline = new Timeline();
  private final FactLog log;

  /**
   * The parameters of a run.
   *
   * @param settle the maximum time for the mesh to recover, before and after the faults
   * @param directory the directory for all files
   */
  record Plan(
      Schedule schedule,
      Duration settle,
      Bounds bounds,
      PlantedFault plant,
      Path directory,
      NodeSettings settings) {}

  ChaosRun(Plan plan) throws IOException {
    this.plan = plan;
    Files.createDirectories(plan.directory());
    this.log = FactLog.open(plan.directory());
  }

  Verdict run(Netlab netlab) throws IOException, InterruptedException {
    System.out.println(plan.schedule());
    Phase.RUN.begin(plan.directory());
    try (Lab lab =
        Lab.up(
            netlab,
            plan.schedule().systems(),
            plan.directory(),
            plan.settings(),
            plan.plant(),
            log,
            timeline)) {
      timeline.say("machines are up; files are in " + plan.directory());
      Operator operator =
          new Operator(
              lab,
              plan.schedule().machines(),
              plan.settings().silence(),
              plan.directory(),
              timeline);
      operator.start();
      if (operator.awaitRest(plan.settle())) {
        timeline.say("the worlds are LIVE; the faults begin");
        new Disturbance(
                lab,
                plan.directory(),
                operator,
                plan.settings().silence(),
                log,
                timeline,
                plan.plant())
            .play(plan.schedule(), plan.settle());
      } else {
        String text = "the mesh has not come up: no faults; " + operator.state();
        timeline.say(text);
        log.add(new Fact.Reached(Milestone.UNSETTLED, text));
      }
      end(lab, operator);
    }
    return judge();
  }

  private void end(Lab lab, Operator operator) throws InterruptedException {
    timeline.say("all faults are over");
    boolean rests = operator.awaitRest(plan.settle());
    String state = operator.state();
    log.add(new Fact.Reached(rests ? Milestone.SETTLED : Milestone.UNSETTLED, state));
    timeline.say(rests ? "settled" : "not settled in " + plan.settle().toSeconds() + " s:" + state);
    operator.pass(FLOW);
    Phase.QUIET.begin(plan.directory());
    boolean accounted = operator.awaitFacts(plan.bounds().outcome(), this::areAccounted);
    timeline.say(accounted ? "all messages have an outcome" : "messages without an outcome");
    Phase.REPORT.begin(plan.directory());
    if (!operator.awaitFacts(REPORT, this::isReported)) {
      log.add(new Fact.Reached(Milestone.UNSETTLED, "the client has not finished its work"));
    }
    operator.pass(STAY);
    Phase.SHUT_DOWN.begin(plan.directory());
    boolean isOver = operator.awaitEnd(END);
    timeline.say(isOver ? "the mesh has stopped" : "the mesh has not ended");
    lab.processes()
        .forEach(process -> log.add(new Fact.Left(process.pid(), process.commandLine())));
  }

  private Verdict judge() {
    List<Entry> facts = new ArrayList<>(facts());
    facts.addAll(NodeLogs.read(plan.directory()));
    return new Checker(plan.bounds()).judge(facts);
  }

  private List<Entry> facts() {
    return FactFiles.read(plan.directory());
  }

  private boolean areAccounted() {
    return new Checker(plan.bounds()).open(facts()) == 0;
  }

  private boolean isReported() {
    return facts().stream()
        .anyMatch(entry ->
            entry.fact() instanceof Fact.Reached reached
                && reached.milestone() == Milestone.REPORTED);
  }
}
