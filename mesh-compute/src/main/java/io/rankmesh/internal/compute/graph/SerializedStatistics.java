package io.rankmesh.internal.compute.graph;

import java.io.Serializable;
import java.util.DoubleSummaryStatistics;
import java.util.IntSummaryStatistics;
import java.util.LongSummaryStatistics;
import java.util.Optional;

/**
 * The serialization proxy of the JDK's summary statistics. The class of {@code min} says of which.
 */
record SerializedStatistics(long count, Number min, Number max, Number sum)
    implements Serializable {
  /** Returns empty for any other value, also for a subclass, which may have further state. */
  static Optional<SerializedStatistics> of(Object value) {
    if (!GraphOutput.isOfJdk(value.getClass())) {
      return Optional.empty();
    }
    return Optional.ofNullable(
        switch (value) {
          case IntSummaryStatistics it ->
              new SerializedStatistics(it.getCount(), it.getMin(), it.getMax(), it.getSum());
          case LongSummaryStatistics it ->
              new SerializedStatistics(it.getCount(), it.getMin(), it.getMax(), it.getSum());
          case DoubleSummaryStatistics it ->
              new SerializedStatistics(it.getCount(), it.getMin(), it.getMax(), it.getSum());
          default -> null;
        });
  }

  private Object readResolve() {
    return switch (min) {
      case Integer least -> new IntSummaryStatistics(count, least, max.intValue(), sum.longValue());
      case Long least -> new LongSummaryStatistics(count, least, max.longValue(), sum.longValue());
      default -> ofDoubles(min.doubleValue(), max.doubleValue(), sum.doubleValue());
    };
  }

  private DoubleSummaryStatistics ofDoubles(double least, double most, double total) {
    if (!Double.isNaN(total) || Double.isNaN(least)) {
      return new DoubleSummaryStatistics(count, least, most, total);
    }
    // Opposite infinities add up to NaN, which the constructor accepts only if the minimum is NaN
    // too.
    var all = new DoubleSummaryStatistics(count - 1, least, most, Double.POSITIVE_INFINITY);
    all.combine(new DoubleSummaryStatistics(1, least, most, Double.NEGATIVE_INFINITY));
    return all;
  }
}
