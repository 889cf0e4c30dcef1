package io.rankmesh.cli.run;

import akka.actor.AddressFromURIString;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.rankmesh.Mesh;
import io.rankmesh.admin.RankOutput;
import io.rankmesh.admin.SnapshotFilter;
import io.rankmesh.admin.SystemSnapshot;
import io.rankmesh.internal.settings.DebugTarget;
import io.rankmesh.topology.ProcId;
import io.rankmesh.topology.ProcIncarnation;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** The effect of {@code --debug}: configures the driver, and tells the user where to attach. */
final class DebugSession {
  private static final String LOOPBACK = "127.0.0.1";

  /** What a JVM prints, in one write, as soon as a debugger can attach. */
  private static final Pattern LISTENING =
      Pattern.compile("Listening for transport dt_socket at address: (\\d+)\\R");

  private final Optional<DebugTarget> rank; // empty for the driver
  private final Set<ProcIncarnation> announced = ConcurrentHashMap.newKeySet();

  private DebugSession(Optional<DebugTarget> rank) {
    this.rank = rank;
  }

  /** Reads the value of the option. */
  static final class Converter implements ITypeConverter<DebugSession> {
    @Override
    public DebugSession convert(String text) {
      try {
        return new DebugSession(
            text.equalsIgnoreCase("driver")
                ? Optional.empty()
                : Optional.of(DebugTarget.parse(text)));
      } catch (IllegalArgumentException e) {
        throw new TypeConversionException(
            "must be a number, a rank such as train[2], or driver, was " + text);
      }
    }
  }

  /**
   * Returns the settings that let the job wait at breakpoints. They also apply without the option,
   * if this JVM has a debugger's agent.
   */
  static Config settings(Optional<DebugSession> option) {
    boolean hasAgent =
        ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
            .anyMatch(argument -> argument.matches("-(agentlib:|Xrun)jdwp.*"));
    String target = option.flatMap(session -> session.rank).map(DebugTarget::toString).orElse("");
    return option.isPresent() || hasAgent
        ? ConfigFactory.parseMap(Map.of("mesh.debug.enabled", true, "mesh.debug.rank", target))
        : ConfigFactory.empty();
  }

  /**
   * Finds the debugger port in the debugged rank's output, and tells the user once per incarnation.
   */
  void onOutput(Mesh mesh, RankOutput output, Messages messages) {
    if (output instanceof RankOutput.Bytes bytes && isDebugged(bytes.proc())) {
      ProcId proc = bytes.proc();
      Matcher line = LISTENING.matcher(new String(bytes.bytes(), StandardCharsets.ISO_8859_1));
      if (line.find() && announced.add(new ProcIncarnation(proc, bytes.incarnation()))) {
        String text = "%s waits for a debugger at %s:%s".formatted(proc, LOOPBACK, line.group(1));
        mesh.snapshot(SnapshotFilter.world(proc.world()))
            .thenApply(
                snapshot -> remoteMachine(snapshot, proc).map(name -> " on " + name).orElse(""))
            .exceptionally(unknown -> " on its host")
            .thenAccept(where -> messages.say(text + where));
      }
    }
  }

  private boolean isDebugged(ProcId proc) {
    return rank.filter(target -> target.isIn(proc.world()) && target.rank() == proc.rank().value())
        .isPresent();
  }

  private static Optional<String> remoteMachine(SystemSnapshot snapshot, ProcId proc) {
    return snapshot.worlds().stream()
        .flatMap(world -> world.hosts().stream())
        .filter(host -> host.ranks().contains(proc.rank().value()))
        .flatMap(host -> AddressFromURIString.parse(host.node()).getHost().stream())
        .filter(name -> !name.equals(LOOPBACK))
        .findFirst();
  }

  /** Reports a rank that has never started, as after a typo in the name of its world. */
  void onEnd(Messages messages) {
    if (rank.isPresent() && announced.isEmpty()) {
      messages.say("--debug " + rank.get() + ": the job has started no such JVM proc");
    }
  }
}
