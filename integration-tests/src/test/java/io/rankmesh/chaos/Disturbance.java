package io.rankmesh.chaos;

import io.rankmesh.chaos.fact.Fact;
import io.rankmesh.chaos.fact.Fact.Milestone;
import io.rankmesh.chaos.fact.FactLog;
import io.rankmesh.chaos.lab.Lab;
import io.rankmesh.chaos.lab.Timeline;
import io.rankmesh.chaos.schedule.Fault;
import io.rankmesh.chaos.schedule.Schedule;
import io.rankmesh.chaos.schedule.Step;
import io.rankmesh.chaos.workload.Phase;
import io.rankmesh.chaos.workload.PlantedFault;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** Carries out the faults of a schedule. */
final class Disturbance {
  /** The time between the start of large messages and the fault that interrupts them. */
  private static final Duration SURGE = Duration.ofMillis(700);

  /**
   * How much longer than a disturbance the network must be healthy before the next one counts by
   * itself (docs/reference/guarantees.md). The blackout is repeated at exactly that time.
   */
  private static final Duration HEALED = Duration.ofSeconds(5);

  /** How often a disturbance is played while it overruns. */
  private static final int TRIES = 2;

  private final Lab lab;
  private final Path directory;
  private final Operator operator;
  private final Duration silence;
  private final FactLog log;
  private final Timeline timeline;
  private boolean isPlanted;

  /** The start or the end of a fault. */
  private record Event(Duration at, Step step, boolean begins) {}

  Disturbance(
      Lab lab,
      Path directory,
      Operator operator,
      Duration silence,
      FactLog log,
      Timeline timeline,
      PlantedFault plant) {
    this.lab = lab;
    this.directory = directory;
    this.operator = operator;
    this.silence = silence;
    this.log = log;
    this.timeline = timeline;
    this.isPlanted = plant != PlantedFault.DOUBLE_START;
  }

  /** Returns when all faults are over, or when the mesh has not recovered from a solo in time. */
  void play(Schedule schedule, Duration settle) throws InterruptedException {
    for (Step solo : schedule.solos()) {
      if (!recoversFrom(solo, settle, TRIES)) {
        return;
      }
    }
    Duration start = timeline.elapsed();
    for (Event event : events(schedule)) {
      Duration at = start.plus(event.at());
      if (event.begins()) {
        passUntil(at.minus(SURGE));
        Phase.SURGE.begin(directory);
      }
      passUntil(at);
      if (!isPlanted) {
        isPlanted = lab.startTwice();
      }
      play(event);
      Phase.RUN.begin(directory);
    }
    passUntil(start.plus(schedule.length()));
    lab.faults().endAll();
  }

  private boolean recoversFrom(Step solo, Duration settle, int tries) throws InterruptedException {
    Fault fault = solo.fault();
    String text = fault.toString();
    boolean isOfStore = fault instanceof Fault.FullDisk || fault instanceof Fault.LargeRecords;
    log.add(new Fact.Reached(isOfStore ? Milestone.STORE_FAULT : Milestone.TOLERATED, text));
    boolean hasOverrun = overruns(solo, playAlone(solo));
    if (fault instanceof Fault.Blackout) {
      operator.pass(solo.length().plus(HEALED));
      hasOverrun |= overruns(solo, playAlone(solo));
    }
    if (hasOverrun) {
      timeline.say("this machine was too slow to end the fault in time, so it is not judged");
      log.add(new Fact.Reached(Milestone.OVERRUN, text));
    }
    boolean rests = operator.awaitRest(settle);
    log.add(new Fact.Reached(Milestone.RECOVERED, text));
    if (!rests) {
      log.add(new Fact.Reached(Milestone.UNSETTLED, "after " + text + ": " + operator.state()));
    }
    return rests && (!hasOverrun || tries == 1 || recoversFrom(solo, settle, tries - 1));
  }

  /**
   * Returns whether a short disturbance has lasted for more than half of the tolerated silence.
   * TCP's backoff can double its length, so the mesh may then rightly end work.
   */
  private boolean overruns(Step solo, Duration length) {
    Duration limit = silence.dividedBy(2);
    return !solo.length().isZero()
        && solo.length().compareTo(limit) < 0
        && length.compareTo(limit) > 0;
  }

  /** Returns how long the fault has really lasted. */
  private Duration playAlone(Step solo) throws InterruptedException {
    Duration start = timeline.elapsed();
    Duration end = start.plus(solo.length());
    play(new Event(Duration.ZERO, solo, true));
    passUntil(end);
    if (solo.fault() instanceof Fault.Split) {
      // Healing one machine at a time would prolong it beyond the tolerated length.
      lab.faults().healNetwork();
    }
    play(new Event(solo.length(), solo, false));
    return timeline.elapsed().minus(start);
  }

  private void passUntil(Duration time) throws InterruptedException {
    Duration rest = time.minus(timeline.elapsed());
    operator.pass(rest.isNegative() ? Duration.ZERO : rest);
  }

  private static List<Event> events(Schedule schedule) {
    List<Event> events = new ArrayList<>();
    for (Step step : schedule.steps()) {
      events.add(new Event(step.at(), step, true));
      if (!step.length().isZero()) {
        events.add(new Event(step.at().plus(step.length()), step, false));
      }
    }
    events.sort(Comparator.comparing(Event::at));
    return events;
  }

  private void play(Event event) {
    String text = event.step().fault().toString();
    if (event.begins()) {
      String more = lab.faults().begin(event.step().fault());
      text += more.isEmpty() ? "" : " (" + more + ")";
    } else {
      lab.faults().end(event.step().fault());
      text = "over: " + text;
    }
    timeline.say(text);
    log.add(new Fact.Reached(Milestone.FAULT, text));
  }
}
