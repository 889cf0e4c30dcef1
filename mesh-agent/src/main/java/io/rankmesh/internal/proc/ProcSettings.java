package io.rankmesh.internal.proc;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import io.rankmesh.internal.settings.Settings;
import java.time.Duration;

/**
 * Settings of a proc's agent, from the configuration section {@code mesh.proc}.
 *
 * @param mode whether the procs of a node join the control plane or wait to be configured
 * @param startActorTimeout maximum time to create an actor's behaviour
 * @param stopActorTimeout time that actors have to stop if the request contains no timeout
 * @param abortTimeout time that actors have to stop after an interrupt
 * @param hangTimeout time in one handler after which the member of a service counts as hung
 * @param ongoingWorkTimeout time for which a prepared value stays open after its last member, for
 *     the work that the members have begun
 * @param joinInterval delay before the first join retry
 * @param joinIntervalMax maximum delay between join retries
 * @param retryInterval interval at which requests for addresses and reports of failures are resent
 *     until the control plane replies
 * @param orphanTimeout maximum time that resources and actors keep running after their last
 *     keepalive has expired; 0 disables the check
 * @param reportDelay time for which failures are collected before they are reported to the control
 *     plane
 * @param terminatedRetention number of terminated actors that introspection can still describe
 * @param actorDispatcher configuration path of the dispatcher of user actors
 */
public record ProcSettings(
    ProcMode mode,
    Duration startActorTimeout,
    Duration stopActorTimeout,
    Duration abortTimeout,
    Duration hangTimeout,
    Duration ongoingWorkTimeout,
    Duration joinInterval,
    Duration joinIntervalMax,
    Duration retryInterval,
    Duration orphanTimeout,
    Duration reportDelay,
    int terminatedRetention,
    String actorDispatcher) {

  /**
   * Reads the section {@code mesh.proc}.
   *
   * @param root configuration of the actor system
   * @throws IllegalArgumentException if a value is invalid; the message contains its path
   */
  public static ProcSettings from(Config root) {
    Settings in = Settings.at(root, "mesh.proc");
    return new ProcSettings(
        in.flag("advanced.join") ? ProcMode.JOINING : ProcMode.CONFIGURED,
        in.positiveDuration("start-actor-timeout"),
        in.duration("stop-actor-timeout"),
        in.duration("advanced.abort-timeout"),
        in.positiveDuration("hang-timeout"),
        in.duration("ongoing-work-timeout"),
        in.positiveDuration("advanced.join-interval"),
        in.positiveDuration("advanced.join-interval-max"),
        in.positiveDuration("advanced.retry-interval"),
        in.duration("advanced.orphan-timeout"),
        in.duration("advanced.report-delay"),
        in.integer("advanced.terminated-retention", 0, 1_000_000),
        dispatcher(root, in.text("actor-dispatcher")));
  }

  /** Returns the next backoff interval: twice the given one, up to the maximum. */
  public Duration nextJoinInterval(Duration last) {
    Duration doubled = last.multipliedBy(2);
    return doubled.compareTo(joinIntervalMax) < 0 ? doubled : joinIntervalMax;
  }

  /**
   * Returns the path of a dispatcher, or throws if the configuration lacks it. Spawning an actor on
   * a missing dispatcher would fail the agent.
   */
  private static String dispatcher(Config root, String path) {
    try {
      if (root.hasPath(path)) {
        return path;
      }
    } catch (ConfigException.BadPath e) {
      // An invalid path is refused like a missing one.
    }
    throw new IllegalArgumentException(
        "mesh.proc.actor-dispatcher must be the path of a dispatcher, was \"" + path + "\"");
  }
}
