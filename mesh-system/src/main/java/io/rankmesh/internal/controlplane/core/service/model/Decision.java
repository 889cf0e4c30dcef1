package io.rankmesh.internal.controlplane.core.service.model;

import io.rankmesh.service.WaitReason;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * What the plan says about a rank.
 *
 * @param host where it will run. Its room there is reserved, even if it still has to wait.
 * @param obstacle why it can't start or move now
 * @param stop why it must stop, although its host stays
 */
public record Decision(
    @Nullable Host host, Optional<Ruling.Objection> obstacle, Optional<Stop> stop) {
  public static final Decision NONE = new Decision(null, Optional.empty(), Optional.empty());

  public static final Decision PREEMPTED =
      new Decision(null, Optional.empty(), Optional.of(Stop.PREEMPTED));

  public static final Decision RETIRED =
      new Decision(null, Optional.empty(), Optional.of(Stop.RETIRED));

  public static final Decision AWAITS_NODE = NONE.after(new Ruling.No(WaitReason.NODE_ABSENT));

  /** Why a rank stops without a next host. */
  public enum Stop {
    /** Another rank needs its room. */
    PREEMPTED,

    /** Its shard has more replicas than it should. */
    RETIRED
  }

  public static Decision on(Host host) {
    return new Decision(host, Optional.empty(), Optional.empty());
  }

  public Decision after(Ruling.Objection obstacle) {
    return new Decision(host, Optional.of(obstacle), Optional.empty());
  }
}
