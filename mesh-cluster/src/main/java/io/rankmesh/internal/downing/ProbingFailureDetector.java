package io.rankmesh.internal.downing;

import akka.actor.Address;
import akka.actor.AddressFromURIString;
import akka.event.EventStream;
import akka.remote.PhiAccrualFailureDetector;
import com.typesafe.config.Config;

/**
 * Suspects a node that refuses connections within one check, and a silent node after {@code
 * acceptable-heartbeat-pause}. Set as {@code implementation-class} of Akka's failure detectors:
 * {@code akka.cluster.failure-detector} for the members of the cluster, and {@code
 * akka.remote.watch-failure-detector} for {@code context.watch} of actors on other nodes, such as
 * JVM procs. A node on the same machine may be silent for longer. Not for the transport {@code
 * aeron-udp}, whose ports refuse all connections.
 */
public final class ProbingFailureDetector extends PhiAccrualFailureDetector {
  private static final String LOCAL_PAUSE = "acceptable-pause-on-same-machine";

  private final long localPauseNs;
  private long lastHeartbeatNs = System.nanoTime();
  private ProcessProbe probe;

  /** Called by Akka. */
  public ProbingFailureDetector(Config config, EventStream events) {
    super(config, events);
    this.localPauseNs = config.hasPath(LOCAL_PAUSE) ? config.getDuration(LOCAL_PAUSE).toNanos() : 0;
  }

  @Override
  public synchronized boolean isAvailable() {
    if (!isMonitoring()) {
      return true;
    }
    Address node = AddressFromURIString.parse(address());
    if (probe == null) {
      probe = ProcessProbe.of(node);
    }
    boolean isRefused = probe.ask() == ProcessProbe.Result.REFUSED;
    boolean hasHeartbeat = super.isAvailable();
    if (hasHeartbeat) {
      lastHeartbeatNs = System.nanoTime();
    }
    return !isRefused && (hasHeartbeat || canBePaused());
  }

  /** No network separates nodes on one machine, so a silent one is paused or starved of CPU. */
  private boolean canBePaused() {
    return probe.isOnThisMachine() && System.nanoTime() - lastHeartbeatNs < localPauseNs;
  }
}
