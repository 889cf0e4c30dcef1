package io.rankmesh.internal.settings;

import com.typesafe.config.Config;
import java.time.Duration;

/** Reads {@code mesh.host.proc-start-timeout}, which hosts, the control plane and clients share. */
public final class ProcStartTimeout {
  private static final String KEY = "proc-start-timeout";

  private ProcStartTimeout() {}

  /**
   * Returns the time within which a started proc must join; zero if there is no limit.
   *
   * @throws IllegalArgumentException if the setting is invalid; the message names its path
   */
  public static Duration from(Config root) {
    Settings in = Settings.at(root, "mesh.host");
    return Values.isAuto(in.text(KEY))
        ? ToleratedSilence.times(1, root, Duration.ofSeconds(45))
        : in.duration(KEY);
  }
}
