package io.rankmesh.cli.options;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.rankmesh.internal.diagnostics.WorldUsage.Measure;
import io.rankmesh.internal.launch.NodeConfig;
import io.rankmesh.internal.settings.Addresses;
import io.rankmesh.internal.view.Measures;
import io.rankmesh.topology.HostId;
import io.rankmesh.topology.Labels;
import io.rankmesh.topology.ProcId;
import io.rankmesh.topology.Shape;
import io.rankmesh.topology.SliceName;
import io.rankmesh.topology.WorldId;
import java.net.URI;
import java.net.URISyntaxException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import picocli.CommandLine;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.TypeConversionException;

/** Converters for command line arguments. The error for an invalid value describes a valid one. */
public final class Arguments {
  /** Default port of the control plane. */
  public static final int DEFAULT_PORT = 25520;

  /** Address of a control plane on this machine with the default port. */
  public static final String DEFAULT_SEED =
      "akka://" + Addresses.SYSTEM_NAME + "@127.0.0.1:" + DEFAULT_PORT;

  /** Help text of a parameter that selects ranks. */
  public static final String RANKS =
      "A world (train), a rank ('train[3]') or a slice ('train[host=0,gpu=0..8:2]').";

  private static final int MAX_PORT = 65_535;

  private Arguments() {}

  /** Registers the converters for the types of the mesh with a command and its subcommands. */
  public static CommandLine register(CommandLine line) {
    return line.registerConverter(WorldId.class, checked(WorldId::new))
        .registerConverter(ProcId.class, checked(Arguments::proc))
        .registerConverter(HostId.class, checked(HostId::parse))
        .registerConverter(SliceName.class, checked(Arguments::ranks))
        .registerConverter(Shape.class, checked(Arguments::shape))
        .registerConverter(Duration.class, Arguments::duration)
        .registerConverter(Measure.class, checked(Measures::parse))
        .registerConverter(Labels.class, Arguments::label);
  }

  private static <T> ITypeConverter<T> checked(Function<String, T> parser) {
    return text -> {
      try {
        return parser.apply(text);
      } catch (IllegalArgumentException e) {
        throw new TypeConversionException(e.getMessage());
      }
    };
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

  private static void require(boolean valid, String rule, String text) {
    if (!valid) {
      throw new TypeConversionException("must " + rule + ", was " + text);
    }
  }

  private static Shape shape(String text) {
    Shape shape = Shape.parse(text);
    require(shape.isKnown(), "look like host=2,slot=4", text);
    return shape;
  }

  static Duration duration(String text) {
    return positive(durationOrZero(text), text);
  }

  private static Duration durationOrZero(String text) {
    require(text.matches("\\d{1,9}(ms|s|m|h)"), "be a number with ms, s, m or h, such as 5s", text);
    return duration(text, "24h");
  }

  private static Duration positive(Duration time, String text) {
    require(!time.isZero(), "be more than 0", text);
    return time;
  }

  private static Duration duration(String text, String max) {
    Config times = ConfigFactory.parseMap(Map.of("time", text, "max", max));
    Duration time = Duration.ofMillis(times.getDuration("time", TimeUnit.MILLISECONDS));
    require(time.compareTo(times.getDuration("max")) <= 0, "be at most " + max, text);
    return time;
  }

  static Labels label(String text) {
    int equals = text.indexOf('=');
    require(equals > 0, "look like key=value", text);
    return Labels.of(text.substring(0, equals), text.substring(equals + 1));
  }

  /**
   * Combines the labels that were given for an option.
   *
   * @throws ParameterException if a key has two values
   */
  public static Labels labels(CommandLine line, String option, List<Labels> given) {
    Labels all = Labels.none();
    for (Labels label : given) {
      for (Map.Entry<String, String> entry : label.entries().entrySet()) {
        String before = all.entries().getOrDefault(entry.getKey(), entry.getValue());
        if (!before.equals(entry.getValue())) {
          throw new ParameterException(
              line,
              "Invalid value for option '%s': %s has two values, %s and %s"
                  .formatted(option, entry.getKey(), before, entry.getValue()));
        }
        all = all.with(entry.getKey(), entry.getValue());
      }
    }
    return all;
  }

  /**
   * A node's full address, or just its host and port. An application's ActorSystem can have any
   * name.
   */
  public static final class Seed implements ITypeConverter<String> {
    @Override
    public String convert(String text) {
      String node =
          Addresses.node(
              text.contains("://") ? text : "akka://" + Addresses.SYSTEM_NAME + "@" + text);
      require(isNode(node), "look like 127.0.0.1:25520 or " + DEFAULT_SEED, text);
      return node;
    }

    static boolean isNode(String text) {
      try {
        URI uri = new URI(text);
        return "akka".equals(uri.getScheme())
            && uri.getUserInfo() != null
            && uri.getUserInfo().matches("[a-zA-Z0-9][a-zA-Z0-9_-]*")
            && uri.getHost() != null
            && uri.getPort() > 0
            && uri.getPort() <= MAX_PORT
            && uri.getPath().isEmpty();
      } catch (URISyntaxException e) {
        return false;
      }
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
      require(
          text.matches("\\d{1,9}(ms|s|m|h|d)"), "be a number with s, m, h or d, such as 90m", text);
      return positive(duration(text, "365d"), text);
    }
  }

  /** A grace period, which may be 0. */
  public static final class GracePeriod implements ITypeConverter<Duration> {
    @Override
    public Duration convert(String text) {
      return durationOrZero(text);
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
      boolean valid = text.matches("\\d{1,9}") && Integer.parseInt(text) >= first;
      String rule = last == Integer.MAX_VALUE ? "at least " + first : "in " + first + ".." + last;
      require(valid && Integer.parseInt(text) <= last, "be " + rule, text);
      return Integer.valueOf(text);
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
