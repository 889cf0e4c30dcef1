package io.rankmesh.internal.client;

import com.typesafe.config.Config;
import io.rankmesh.MeshException;
import io.rankmesh.WorldSpec;
import io.rankmesh.admin.Environment;
import io.rankmesh.internal.settings.DebugTarget;
import io.rankmesh.internal.settings.Settings;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The {@code mesh.debug} settings, which a client applies to the worlds that it creates.
 *
 * @param isEnabled whether JVM procs get the timeouts of {@code mesh-debug.conf}
 * @param target the rank that waits for a debugger if debugging is enabled
 */
public record Debugging(boolean isEnabled, Optional<DebugTarget> target) {
  private static final String LONG_TIMEOUTS = "-Dmesh.debug.enabled=on";

  static Debugging from(Config root) {
    Settings in = Settings.at(root, "mesh.debug");
    return new Debugging(
        in.flag("enabled"),
        Optional.of(in.text("rank")).filter(text -> !text.isEmpty()).map(DebugTarget::parse));
  }

  /**
   * If debugging is enabled, gives a world's JVM procs long timeouts, and marks the rank that waits
   * for a debugger.
   *
   * @throws MeshException if the target is in this world, but is not a JVM proc
   */
  public WorldSpec applyTo(WorldSpec spec) {
    if (!isEnabled) {
      return spec;
    }
    Optional<DebugTarget> here = target.filter(wanted -> wanted.isIn(spec.id()));
    here.ifPresent(wanted -> check(spec, wanted));
    if (!(spec.environment() instanceof Environment.Jvm jvm)) {
      return spec;
    }
    List<String> options = new ArrayList<>(jvm.options());
    options.add(LONG_TIMEOUTS);
    return spec.withEnvironment(
        new Environment.Jvm(
            options,
            jvm.classPath(),
            here.map(DebugTarget::rank),
            jvm.variables(),
            jvm.files(),
            jvm.procsPerJvm()));
  }

  private static void check(WorldSpec spec, DebugTarget target) {
    if (spec.environment() instanceof Environment.Local) {
      throw refusal(
          spec, target, "it runs inside its host's JVM; add withJvmProcs() to the WorldSpec");
    }
    if (spec.environment() instanceof Environment.Exec) {
      throw refusal(spec, target, "it is a program, not a JVM proc");
    }
    if (target.rank() >= spec.shape().size()) {
      throw refusal(spec, target, "the last rank of the world is " + (spec.shape().size() - 1));
    }
  }

  private static MeshException refusal(WorldSpec spec, DebugTarget target, String reason) {
    String otherWorld =
        target.world().isEmpty() ? " (for another world, use WORLD[" + target.rank() + "])" : "";
    return new MeshException(
        "can't debug " + spec.id().proc(target.rank()) + ": " + reason + otherWorld);
  }
}
