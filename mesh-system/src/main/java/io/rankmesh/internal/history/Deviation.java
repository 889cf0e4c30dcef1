package io.rankmesh.internal.history;

import io.rankmesh.admin.Measure;
import io.rankmesh.admin.UsageOutlier.Kind;
import java.util.Locale;

/**
 * A period in which a rate of one process meets a {@link Rule}. Only time in which both the sample
 * and its moving average meet the rule counts, so neither noise nor a single pause is an outlier.
 */
final class Deviation {
  private static final long GRACE_MILLIS = 10_000;

  /** The rules for rates. {@code docs/reference/usage.md} lists them. */
  enum Rule {
    STRAGGLER(Kind.STRAGGLER, Measure.WAIT, 15_000),
    HIGH_GC(Kind.HIGH_GC, Measure.GC, 20_000),
    HIGH_CPU(Kind.HIGH_CPU, Measure.CPU, 20_000),
    LOW_CPU(Kind.LOW_CPU, Measure.CPU, 20_000);

    final Kind kind;
    final Measure measure;
    private final long minMillis;

    Rule(Kind kind, Measure measure, long minMillis) {
      this.kind = kind;
      this.measure = measure;
      this.minMillis = minMillis;
    }

    /** Half of the ranks can be stragglers, but only a minority can stand out by its CPU usage. */
    double reference(Median median) {
      return this == STRAGGLER || this == HIGH_CPU ? median.high() : median.low();
    }

    boolean holds(double own, double others) {
      return switch (this) {
        case STRAGGLER -> others - own >= 0.2 && own <= 0.6 * others;
        case HIGH_GC -> own >= 0.25;
        case HIGH_CPU -> isFarAbove(own, others);
        case LOW_CPU -> isFarAbove(others, own);
      };
    }

    /**
     * Hysteresis: the CPU thresholds are lower once a rule has fired, so that outliers do not flap.
     */
    boolean stillHolds(double own, double others) {
      return switch (this) {
        case HIGH_CPU -> own - others >= 0.04 && own >= 2.5 * others;
        case LOW_CPU -> others - own >= 0.04 && others >= 2.5 * own;
        default -> holds(own, others);
      };
    }

    /** On an overloaded machine, a busy rank gets only a fraction of a core. */
    private static boolean isFarAbove(double cores, double fewer) {
      return cores - fewer >= 0.25 && cores >= 3 * fewer
          || cores - fewer >= 0.1 && cores >= 5 * fewer;
    }
  }

  private final Rule rule;
  private final long from;
  private long to;
  private long heldMillis;
  private long millis;
  private double ownSum;
  private double othersSum;
  private double own;
  private double others;
  private boolean isOutlier;

  Deviation(Rule rule, long from) {
    this.rule = rule;
    this.from = from;
    this.to = from;
  }

  /** Adds a sample that covers {@code elapsed} milliseconds. Returns whether the period goes on. */
  boolean add(long now, long elapsed, double value, double reference, boolean holdsOnAverage) {
    millis += elapsed;
    ownSum += value * elapsed;
    othersSum += reference * elapsed;
    if (holdsOnAverage && holds(value, reference)) {
      heldMillis += elapsed;
      to = now;
      own = ownSum / millis;
      others = othersSum / millis;
      isOutlier |= heldMillis >= rule.minMillis && rule.holds(own, others);
    }
    return holdsOnAverage || now - to <= GRACE_MILLIS;
  }

  boolean holds(double value, double reference) {
    return isOutlier ? rule.stillHolds(value, reference) : rule.holds(value, reference);
  }

  boolean isOutlier() {
    return isOutlier;
  }

  long from() {
    return from;
  }

  long to() {
    return to;
  }

  /** Returns a number that is higher for a clearer case. */
  double severity() {
    return Math.abs(own - others) * heldMillis;
  }

  String text() {
    String time = Units.duration(to - from);
    return switch (rule) {
      case STRAGGLER ->
          "held up the others in collectives for %s: they waited %s of the time, while it waited %s"
              .formatted(time, Units.percent(others), Units.percent(own));
      case HIGH_GC ->
          "spent %s of the time in garbage collection for %s".formatted(Units.percent(own), time);
      case HIGH_CPU, LOW_CPU ->
          String.format(
              Locale.ROOT,
              "used %s%.2f cores for %s, while the others used %s%.2f",
              rule == Rule.LOW_CPU ? "only " : "",
              own,
              time,
              rule == Rule.HIGH_CPU ? "only " : "",
              others);
    };
  }
}
