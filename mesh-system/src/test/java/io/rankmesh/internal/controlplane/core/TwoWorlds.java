package io.rankmesh.internal.controlplane.core;

import static io.rankmesh.internal.controlplane.core.Given.ownNode;
import static io.rankmesh.internal.controlplane.core.Scene.EVAL;
import static io.rankmesh.internal.controlplane.core.Scene.TRAIN;

import io.rankmesh.actor.FailureCause.ProcLost;
import io.rankmesh.admin.Environment;
import io.rankmesh.internal.controlplane.core.state.Effect;
import io.rankmesh.protocol.proc.MailboxAdminMessage.Unbind;
import io.rankmesh.protocol.system.ProcLifecycle;
import io.rankmesh.topology.Incarnation;
import io.rankmesh.topology.Labels;
import io.rankmesh.topology.MeshName;
import io.rankmesh.topology.ProcId;
import io.rankmesh.topology.Shape;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Two worlds with two joined ranks each: the procs of TRAIN request the addresses of those of EVAL.
 */
final class TwoWorlds {
  static final ProcId ASKER = TRAIN.proc(0);
  static final ProcId SIBLING = TRAIN.proc(1);
  static final ProcId FIRST = EVAL.proc(0);
  static final ProcId SECOND = EVAL.proc(1);

  final Scene scene = new Scene();

  TwoWorlds() {
    scene.poolHosts("p", "q");
    scene.create(TRAIN, 2, 2);
    scene.join(TRAIN, 2);
    begin(Scene.JVM);
  }

  /** Creates EVAL and joins both ranks, each from its own node. */
  void begin(Environment environment) {
    scene.create(Given.worldSpec(EVAL, Shape.of(2), 2, environment, Labels.none()));
    for (ProcId proc : List.of(FIRST, SECOND)) {
      scene.join(Given.request(proc, life(proc), ownNode(proc), ProcLifecycle.MANAGED_BY_SYSTEM));
    }
    scene.forgetEffects();
  }

  Incarnation life(ProcId proc) {
    return new Incarnation(scene.incarnationOf(proc), uid(proc));
  }

  /** Returns the uid of the node of a proc of EVAL. */
  static long uid(ProcId proc) {
    return 70 + proc.rank().value();
  }

  Effect unbind(MeshName prefix, Set<Long> ended, ProcId... whom) {
    return notify(new Unbind(Scene.EPOCH, prefix, ended, Set.of(), Optional.empty()), whom);
  }

  /** Returns the notification that a proc is lost. */
  Effect lost(ProcId proc, String cause, Set<Long> ended, Set<Long> removed, ProcId... whom) {
    Optional<ProcLost> loss = Optional.of(new ProcLost(proc, cause));
    return notify(new Unbind(Scene.EPOCH, proc, ended, removed, loss), whom);
  }

  private Effect notify(Unbind unbind, ProcId... whom) {
    return new Effect.NotifyProcs(
        Arrays.stream(whom).map(proc -> Given.address(proc, scene.incarnationOf(proc))).toList(),
        unbind);
  }
}
