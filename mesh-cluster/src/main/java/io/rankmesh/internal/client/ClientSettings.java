package io.rankmesh.internal.client;

import com.typesafe.config.Config;
import io.rankmesh.Restarts;
import io.rankmesh.WorldSpec;
import io.rankmesh.internal.code.CodeSettings;
import io.rankmesh.internal.protocol.OutputSelection;
import io.rankmesh.internal.settings.ProcStartTimeout;
import io.rankmesh.internal.settings.Settings;
import io.rankmesh.internal.settings.ToleratedSilence;
import io.rankmesh.internal.settings.Values;
import io.rankmesh.topology.Labels;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;

/**
 * The {@code mesh.client} settings: defaults of the public API.
 *
 * @param createWorldTimeout how long a world may take to become LIVE
 * @param askTimeout how long to wait for replies from actors
 * @param timeoutPerMib time by which the default timeouts of asks and spawns grow per MiB
 * @param spawnTimeout how long a spawn may take on any rank
 * @param gracePeriod how long the procs of a world may take to stop
 * @param stopTimeout how long the members of an actor mesh may take to stop
 * @param stopMargin how long to wait for the outcome of a stop, in addition to {@code stopTimeout}
 * @param ownerTimeout how long members of actor meshes keep running without a keepalive from their
 *     owner
 * @param silentCreatorTimeout how long a world that stops with this client keeps running while the
 *     client is unresponsive
 * @param attachTimeout how long an application outside the cluster waits for its contacts
 * @param inspectTimeout how long to wait for replies from inspected procs and hosts
 * @param lateReportTimeout how long to wait for reports that may still be in transit
 * @param subscriptionRenewal interval at which a subscription to events is renewed
 * @param controlPlaneTimeout how long to wait for the control plane
 * @param toleratedOutage how long hosts keep their ranks without a control plane
 * @param retryInterval interval at which unanswered requests to the control plane are retried
 * @param pollTimeout time after which the request for the result of a job or task is repeated
 * @param maxRestarts maximum number of restarts of a lost rank or failed member within {@code
 *     restartWindow}
 * @param restartWindow period in which restarts are counted
 * @param labels labels of every world that the client creates, including one for {@code
 *     output-reader}
 * @param isOwnMesh whether the mesh ends with this client
 * @param code class path that JVM procs get if their world does not set one
 * @param files files that all worlds get in addition to their own
 * @param variables names of the variables of this process that all worlds get
 * @param acceptedChanges the values of {@code MESH_ACCEPT_CHANGE}, which let a changed program
 *     resume from existing checkpoints
 * @param debugging how the worlds that the client creates are debugged
 */
public record ClientSettings(
    Duration createWorldTimeout,
    Duration askTimeout,
    Duration timeoutPerMib,
    Duration spawnTimeout,
    Duration gracePeriod,
    Duration stopTimeout,
    Duration stopMargin,
    Duration ownerTimeout,
    Duration silentCreatorTimeout,
    Duration attachTimeout,
    Duration inspectTimeout,
    Duration lateReportTimeout,
    Duration subscriptionRenewal,
    Duration controlPlaneTimeout,
    Duration toleratedOutage,
    Duration retryInterval,
    Duration pollTimeout,
    int maxRestarts,
    Duration restartWindow,
    Labels labels,
    boolean stopWithCreator,
    boolean isOwnMesh,
    List<Path> code,
    List<Path> files,
    List<String> variables,
    List<String> acceptedChanges,
    Debugging debugging) {
  /**
   * Ratio of the total timeout to the idle timeout of a request whose replies arrive gradually. A
   * request to many ranks may take a long time as long as it makes progress.
   */
  public static final int TOTAL_TO_IDLE_TIMEOUT = 20;

  public Restarts restarts() {
    return new Restarts(maxRestarts, restartWindow);
  }

  /**
   * Adds this client's labels to the specification, and applies {@code stop-with-creator}.
   * Essential worlds are exempt from that setting, because stopping one stops the whole mesh.
   */
  public WorldSpec applyTo(WorldSpec spec) {
    WorldSpec labelled = spec;
    for (Map.Entry<String, String> label : labels.and(spec.labels()).entries().entrySet()) {
      labelled = labelled.withLabel(label.getKey(), label.getValue());
    }
    boolean isEssential = spec.importance() == WorldSpec.Importance.ESSENTIAL;
    return stopWithCreator && !isEssential ? labelled.withStopOnCreatorExit() : labelled;
  }

  public static ClientSettings from(Config root) {
    Settings in = Settings.at(root, "mesh.client");
    Duration shortest = Duration.ofSeconds(30);
    return new ClientSettings(
        in.positiveDurationOrAuto("create-world-timeout", derivedCreateWorldTimeout(root)),
        in.positiveDurationOrAuto("ask-timeout", ToleratedSilence.times(1, root, shortest)),
        in.duration("advanced.timeout-per-mib"),
        in.positiveDurationOrAuto("advanced.spawn-timeout", derivedSpawnTimeout(root)),
        in.duration("grace-period"),
        in.duration("stop-timeout"),
        in.duration("advanced.stop-margin"),
        in.positiveDurationOrAuto("owner-timeout", ToleratedSilence.times(2, root, shortest)),
        Settings.at(root, "mesh.system").duration("silent-creator-timeout"),
        in.positiveDuration("attach-timeout"),
        in.positiveDuration("inspect-timeout"),
        in.positiveDuration("advanced.late-report-timeout"),
        in.positiveDurationOrAuto("advanced.subscription-renewal", derivedRenewal(root)),
        in.positiveDurationOrAuto("control-plane-timeout", derivedControlPlaneTimeout(root)),
        Settings.at(root, "mesh").positiveDuration("tolerated-outage"),
        in.positiveDuration("advanced.retry-interval"),
        in.positiveDuration("advanced.poll-timeout"),
        in.integer("max-restarts", 1, 1_000_000),
        in.positiveDuration("restart-window"),
        labels(in),
        in.flag("stop-with-creator"),
        in.flag("advanced.own-mesh"),
        in.texts("code").stream().map(Path::of).toList(),
        in.texts("files").stream().map(Path::of).toList(),
        in.texts("variables"),
        Values.list(Values.keyword(in.text("accept-change")).replace(' ', ',')),
        Debugging.from(root));
  }

  private static Labels labels(Settings in) {
    Labels labels = new Labels(in.textsByName("labels"));
    String reader = in.text("output-reader");
    return reader.isEmpty() ? labels : labels.and(new OutputSelection.OfReader(reader).label());
  }

  /**
   * Returns the default of {@code create-world-timeout}. It exceeds the hosts' timeouts, so that a
   * host can report why a proc did not start before the client gives up.
   */
  private static Duration derivedCreateWorldTimeout(Config root) {
    Duration start = ProcStartTimeout.from(root);
    Duration transfer = CodeSettings.transferTimeout(root);
    return Collections.max(List.of(start.multipliedBy(4).dividedBy(3), transfer.multipliedBy(2)));
  }

  /**
   * Returns the default of {@code spawn-timeout}. It leaves time for a proc to report where an
   * actor's start hangs, and for the control plane to report a silent rank as lost.
   */
  private static Duration derivedSpawnTimeout(Config root) {
    Duration start = Settings.at(root, "mesh.proc").positiveDuration("start-actor-timeout");
    return start.multipliedBy(6).dividedBy(5).plus(ToleratedSilence.from(root).multipliedBy(2));
  }

  /**
   * Returns the default of {@code control-plane-timeout}: enough to remove a silent control plane
   * node, and for the next to take over.
   */
  private static Duration derivedControlPlaneTimeout(Config root) {
    return ToleratedSilence.from(root).plusSeconds(20);
  }

  private static Duration derivedRenewal(Config root) {
    return Settings.at(root, "mesh.system").positiveDuration("subscription-timeout").dividedBy(4);
  }
}
