package io.rankmesh.internal.controlplane.core.service.model;

import io.rankmesh.service.WaitReason;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * What the plan says about a rank.
 *
 * @param host where it will run. Its room there is reserved, even if it still has to wait.
 * @param obstacle why it can't start or move now
 * @param isPreempted whether it must stop for the sake of another rank
 */
public record Decision(
    @Nullable Host host, Optional<Ruling.Objection> obstacle, boolean isPreempted) {
  public static final Decision NONE = new Decision(null, Optional.empty(), false);
  public static final Decision PREEMPTED = new Decision(null, Optional.empty(), true);
  public static final Decision AWAITS_NODE = NONE.after(new Ruling.No(WaitReason.NODE_ABSENT));

  public static Decision on(Host host) {
    return new Decision(host, Optional.empty(), false);
  }

  public Decision after(Ruling.Objection obstacle) {
    return new Decision(host, Optional.of(obstacle), false);
  }
}
