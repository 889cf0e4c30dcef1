package io.rankmesh.internal.controlplane.simulation;

import io.rankmesh.admin.Environment;
import java.util.OptionalLong;

/** The behaviour of all processes of one rank. */
enum ProcBehavior {
  GOOD,
  SLOW,
  /** A program that exits with code 0. */
  COMPLETES,
  CRASHES,
  CRASHES_BEFORE_JOINING,
  HANGS_BEFORE_JOINING;

  /**
   * @param crashing the probability that a rank fails each time
   */
  static ProcBehavior any(VirtualClock clock, Environment of, double crashing) {
    boolean isProgram = of instanceof Environment.Exec;
    if (clock.chance(crashing / 3)) {
      boolean canHang = of instanceof Environment.Jvm;
      return canHang && clock.chance(0.4) ? HANGS_BEFORE_JOINING : CRASHES_BEFORE_JOINING;
    }
    if (clock.chance(crashing)) {
      return CRASHES;
    }
    return isProgram && clock.chance(0.1) ? COMPLETES : clock.chance(0.08) ? SLOW : GOOD;
  }

  boolean becomesReady() {
    return this != CRASHES_BEFORE_JOINING && this != HANGS_BEFORE_JOINING;
  }

  boolean fails() {
    return this == CRASHES || !becomesReady();
  }

  long millisToStart(VirtualClock clock, boolean isProcess) {
    if (!isProcess) {
      return clock.between(1, 20);
    }
    return this == SLOW ? clock.between(5_000, 20_000) : clock.between(300, 2_500);
  }

  /** Returns the time from the start to the exit, or empty if the process keeps running. */
  OptionalLong millisToExit(VirtualClock clock) {
    return switch (this) {
      case COMPLETES -> OptionalLong.of(clock.between(0, 40_000));
      case CRASHES -> OptionalLong.of(clock.between(100, 4_000));
      case CRASHES_BEFORE_JOINING -> OptionalLong.of(0);
      case GOOD, SLOW, HANGS_BEFORE_JOINING -> OptionalLong.empty();
    };
  }

  int exitCode() {
    return this == COMPLETES ? 0 : 1;
  }
}
