package io.rankmesh.internal.downing;

import akka.actor.Address;
import akka.actor.AddressFromURIString;
import akka.event.EventStream;
import akka.remote.FailureDetector;
import akka.remote.PhiAccrualFailureDetector;
import com.typesafe.config.Config;
import io.rankmesh.internal.time.AwakeClock;
import java.lang.reflect.Field;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import scala.Option;
import scala.concurrent.duration.FiniteDuration;
import scala.jdk.javaapi.DurationConverters;

/**
 * Suspects a node that refuses connections within one check, and a silent node after {@code
 * acceptable-heartbeat-pause}. Set as {@code implementation-class} of Akka's failure detectors:
 * {@code akka.cluster.failure-detector} for the members of the cluster, and {@code
 * akka.remote.watch-failure-detector} for {@code context.watch} of actors on other nodes, such as
 * JVM procs. Not for the transport {@code aeron-udp}, whose ports refuse all connections.
 */
public final class ProbingFailureDetector extends PhiAccrualFailureDetector {
  private @Nullable ProcessProbe probe;

  /** Called by Akka. Ignores {@code events}, so that Akka does not warn of each late heartbeat. */
  public ProbingFailureDetector(Config config, EventStream events) {
    super(
        config.getDouble("threshold"),
        config.getInt("max-sample-size"),
        duration(config, "min-std-deviation"),
        duration(config, "acceptable-heartbeat-pause"),
        duration(config, "heartbeat-interval"),
        Option.empty(),
        new AwakeMillis());
  }

  private static FiniteDuration duration(Config config, String path) {
    return DurationConverters.toScala(config.getDuration(path));
  }

  /**
   * A clock that skips the pauses of this JVM. With Akka's clock, a node would suspect all others
   * after its own pause.
   */
  private static final class AwakeMillis extends FailureDetector.Clock {
    @Override
    public Long apply() {
      return TimeUnit.NANOSECONDS.toMillis(AwakeClock.nanos());
    }
  }

  @Override
  public synchronized boolean isAvailable() {
    if (!isMonitoring()) {
      return true;
    }
    if (probe == null) {
      probe = ProcessProbe.of(monitoredNode());
    }
    return probe.ask() != ProcessProbe.Result.REFUSED && super.isAvailable();
  }

  /**
   * Returns the address of the monitored node. Uses reflection, because only some versions of Akka
   * have an accessor.
   */
  private Address monitoredNode() {
    try {
      Field address = PhiAccrualFailureDetector.class.getDeclaredField("address");
      address.setAccessible(true);
      return AddressFromURIString.parse((String) address.get(this));
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException(
          "ProbingFailureDetector does not work with this version of Akka; set implementation-class to "
              + PhiAccrualFailureDetector.class.getName(),
          e);
    }
  }
}
