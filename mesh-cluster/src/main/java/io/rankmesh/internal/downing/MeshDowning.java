package io.rankmesh.internal.downing;

import akka.actor.ActorSystem;
import akka.actor.Deploy;
import akka.actor.Props;
import akka.cluster.DowningProvider;
import com.typesafe.config.Config;
import io.rankmesh.internal.protocol.Timeouts;
import io.rankmesh.internal.settings.MeshProps;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import scala.Option;
import scala.Some;
import scala.concurrent.duration.FiniteDuration;
import scala.jdk.javaapi.DurationConverters;

/**
 * The downing provider of a standalone mesh. The side with a quorum continues, and any other side
 * waits (docs/adr/quorums-and-leases.md).
 *
 * <p>Unlike with Akka's provider, no node exits because it is in a minority, and the cluster
 * survives when two nodes die one after the other. The settings are Akka's: {@code
 * akka.cluster.split-brain-resolver.stable-after} and {@code akka.cluster.down-removal-margin}.
 */
public final class MeshDowning extends DowningProvider {
  private static final String STABLE_AFTER = "akka.cluster.split-brain-resolver.stable-after";
  private static final String MARGIN = "down-removal-margin";

  private final Duration stableAfter;
  private final Duration margin;
  private volatile Supplier<CompletableFuture<List<String>>> seeds;

  private volatile Optional<Callers> callers = Optional.empty();

  /**
   * Hears of the nodes that wait for a control plane outside this node's cluster. Must not block.
   */
  public interface Callers {
    /** Called while this node does not serve a mesh yet. */
    void onEarlyCall(WaitingNode caller);

    /**
     * Returns whether the caller must exit with its ranks.
     *
     * @param wasRemoved whether this cluster remembers that it has removed the caller
     */
    boolean dismisses(WaitingNode caller, boolean wasRemoved);
  }

  /**
   * Creates the provider from the system's configuration; called by Akka.
   *
   * @throws IllegalArgumentException if a value is invalid; the message names its path
   */
  public MeshDowning(ActorSystem system) {
    Config config = system.settings().config();
    this.stableAfter = config.getDuration(STABLE_AFTER); // Akka's setting, so Akka's forms
    if (!stableAfter.isPositive() || !Timeouts.limited(stableAfter).equals(stableAfter)) {
      throw new IllegalArgumentException(
          STABLE_AFTER + " must be longer than 0 and at most 10 d, was " + stableAfter);
    }

    Config cluster = config.getConfig("akka.cluster");
    this.seeds = () -> CompletableFuture.completedFuture(cluster.getStringList("seed-nodes"));
    this.margin =
        cluster.getString(MARGIN).equals("off") ? Duration.ZERO : cluster.getDuration(MARGIN);
  }

  /**
   * Sets how a node that has lost its control plane finds the control plane nodes, instead of its
   * seeds.
   */
  public void discoverWith(Supplier<CompletableFuture<List<String>>> lookup) {
    seeds = lookup;
  }

  /** Sets who judges callers, on a control plane node. */
  public void judgeWith(Callers judge) {
    callers = Optional.of(judge);
  }

  /** Returns how long a new control plane waits after the node of the old one was removed. */
  @Override
  public FiniteDuration downRemovalMargin() {
    return DurationConverters.toScala(margin);
  }

  @Override
  public Option<Props> downingActorProps() {
    Props props =
        Props.create(
            DowningActor.class,
            () -> new DowningActor(stableAfter, () -> seeds.get(), () -> callers));
    return Some.apply(props.withDeploy(Deploy.local()).withMailbox(MeshProps.MAILBOX));
  }
}
