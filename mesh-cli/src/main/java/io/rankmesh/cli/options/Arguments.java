package io.rankmesh.cli.options;

import static io.rankmesh.internal.settings.Values.require;

import io.rankmesh.admin.Signal;
import io.rankmesh.internal.diagnostics.WorldUsage.Measure;
import io.rankmesh.internal.launch.NodeConfig;
import io.rankmesh.internal.settings.Addresses;
import io.rankmesh.internal.settings.Durations;
import io.rankmesh.internal.settings.LabelList;
import io.rankmesh.internal.settings.Values;
import io.rankmesh.internal.view.Measures;
import io.rankmesh.topology.HostId;
import io.rankmesh.topology.Labels;
import io.rankmesh.topology.ProcId;
import io.rankmesh.topology.Shape;
import io.rankmesh.topology.SliceName;
import io.rankmesh.topology.WorldId;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;
import picocli.CommandLine;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.TypeConversionException;

/** Converters for command line arguments. The error for an invalid value describes a valid one. */
public final class Arguments {
  /** Default port of the control plane. */
  public static final int DEFAULT_PORT = Addresses.DEFAULT_PORT;

  /** Address of a control plane on this machine with the default port. */
  public static final String DEFAULT_SEED =
      "akka://" + Addresses.SYSTEM_NAME + "@127.0.0.1:" + DEFAULT_PORT;

  /** Help text of a parameter that selects ranks. */
  public static final String RANKS =
      "A world (train), a rank ('train[3]') or a slice ('train[host=0,gpu=0..8:2]').";

  private static final int MAX_PORT = 65_535;
  private static final Duration LONGEST = Duration.ofDays(1);

  private Arguments() {}

  /** Registers the converters for the types of the mesh with a command and its subcommands. */
  public static CommandLine register(CommandLine line) {
    return line.setCaseInsensitiveEnumValuesAllowed(true)
        .registerConverter(Path.class, checked(Values::path))
        .registerConverter(Signal.class, checked(Arguments::signal))
        .registerConverter(WorldId.class, checked(WorldId::new))
        .registerConverter(ProcId.class, checked(Arguments::proc))
        .registerConverter(HostId.class, checked(HostId::parse))
        .registerConverter(SliceName.class, checked(Arguments::ranks))
        .registerConverter(Shape.class, checked(Arguments::shape))
        .registerConverter(Duration.class, Arguments::duration)
        .registerConverter(Measure.class, checked(Measures::parse))
        .registerConverter(Labels.class, checked(LabelList::parse));
  }

  private static <T> ITypeConverter<T> checked(Function<String, T> parser) {
    return text -> parse(text, parser);
  }

  /** Calls a parser, and rethrows its error as one that picocli prints without a class name. */
  static <T> T parse(String text, Function<String, T> parser) {
    try {
      return parser.apply(text);
    } catch (IllegalArgumentException e) {
      throw new TypeConversionException(e.getMessage());
    }
  }

  private static Signal signal(String text) {
    return Values.choice(text.strip().replaceFirst("(?i)^SIG(?=.)", ""), List.of(Signal.values()));
  }

  private static ProcId proc(String text) {
    require(!text.matches("[\\w-]+"), "name a rank, such as '" + text + "[0]'", text);
    return ProcId.parse(text);
  }

  /**
   * Parses a rank or a slice. Refuses a set such as {@code train[0-3, 5]}, which users may copy
   * from a report.
   */
  private static SliceName ranks(String text) {
    String rule = "name one rank or a slice, such as 'train[3]' or 'train[slot=0..4]'";
    require(!text.matches("[\\w-]+\\[\\d+[-,].*"), rule, text);
    return SliceName.parse(text);
  }

  private static Shape shape(String text) {
    Shape shape = Shape.parse(text);
    require(shape.isKnown(), "look like host=2,slot=4", text);
    return shape;
  }

  static Duration duration(String text) {
    return parse(text, time -> Durations.parsePositive(time, LONGEST));
  }

  /**
   * Combines the labels that were given for an option.
   *
   * @throws ParameterException if a key has two values
   */
  public static Labels labels(CommandLine line, String option, List<Labels> given) {
    try {
      return LabelList.merge(given);
    } catch (IllegalArgumentException e) {
      throw new ParameterException(
          line, "Invalid value for option '%s': %s".formatted(option, e.getMessage()));
    }
  }

  /** Converts a list of seeds to full Akka addresses, separated by commas. */
  static final class Seeds implements ITypeConverter<String> {
    @Override
    public String convert(String text) {
      return String.join(",", parse(text, Addresses::seeds));
    }
  }

  /** The source of a list of control plane nodes. */
  static final class Source implements ITypeConverter<String> {
    @Override
    public String convert(String text) {
      try {
        NodeConfig.detached().withDiscovery(text);
        return text;
      } catch (IllegalArgumentException e) {
        throw new TypeConversionException(e.getMessage());
      }
    }
  }

  /** A duration that may last days. */
  public static final class LongDuration implements ITypeConverter<Duration> {
    @Override
    public Duration convert(String text) {
      return parse(text, time -> Durations.parsePositive(time, Duration.ofDays(365)));
    }
  }

  /** A grace period, which may be 0. */
  public static final class GracePeriod implements ITypeConverter<Duration> {
    @Override
    public Duration convert(String text) {
      return parse(text, time -> Durations.parse(time, LONGEST));
    }
  }

  /** An integer in a range. */
  abstract static class Range implements ITypeConverter<Integer> {
    private final int first;
    private final int last;

    Range(int first, int last) {
      this.first = first;
      this.last = last;
    }

    @Override
    public Integer convert(String text) {
      return parse(text, number -> Values.integer(number, first, last));
    }
  }

  /** A port to listen on; 0 selects a free port. */
  public static final class Port extends Range {
    Port() {
      super(0, MAX_PORT);
    }
  }

  /** A positive number. */
  public static final class Count extends Range {
    Count() {
      super(1, Integer.MAX_VALUE);
    }
  }

  /** A number of processes that one machine can run. */
  public static final class ProcessCount extends Range {
    ProcessCount() {
      super(1, 64);
    }
  }
}
