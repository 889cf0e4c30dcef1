package io.rankmesh.internal.controlplane.core.routing;

import io.rankmesh.actor.UndeliverableReason.ProcLost;
import io.rankmesh.admin.Environment;
import io.rankmesh.admin.ProcHealth;
import io.rankmesh.internal.controlplane.core.state.Effect;
import io.rankmesh.internal.controlplane.core.state.JoinRequest;
import io.rankmesh.internal.controlplane.core.state.MeshState;
import io.rankmesh.internal.controlplane.core.state.WorldState;
import io.rankmesh.protocol.host.ClusterNode;
import io.rankmesh.protocol.proc.MailboxAdminMessage;
import io.rankmesh.protocol.proc.MailboxAdminMessage.NoSuchProc;
import io.rankmesh.protocol.proc.MailboxAdminMessage.Unbind;
import io.rankmesh.protocol.proc.MailboxAdminMessage.UpdateAddress;
import io.rankmesh.protocol.system.ProcSupervisionState;
import io.rankmesh.topology.MeshName;
import io.rankmesh.topology.ProcAddress;
import io.rankmesh.topology.ProcId;
import io.rankmesh.topology.WorldId;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Sends the addresses of procs to other procs, and notifies them of changes. */
public record Routing(MeshState state) {
  /**
   * Replies to a request for the address of a proc, and notifies the requester of later changes.
   */
  public void resolve(ProcId asker, ProcId proc, ProcAddress replyTo) {
    Optional<JoinRequest> known = state.addresses().find(proc);
    Optional<ProcLost> restarting = restarting(proc);
    if (restarting.isPresent()) {
      if (isSubscriber(asker)) {
        state.addresses().subscribe(asker, proc);
      }
      send(List.of(replyTo), new NoSuchProc(state.epoch(), proc, proc, restarting));
      return;
    }
    if (known.isEmpty() || state.ledger().isGone(proc)) {
      send(List.of(replyTo), new NoSuchProc(state.epoch(), proc, missing(proc), loss(proc)));
      return;
    }
    if (isSubscriber(asker)) {
      state.addresses().subscribe(asker, proc);
    }
    sendAddress(List.of(replyTo), proc, known.get());
  }

  /** Sends the new address of a proc to all procs that have received an older one. */
  public void moved(ProcId proc, List<ProcId> subscribers) {
    unbind(subscribers, proc, List.of());
    sendAddress(addresses(subscribers), proc, state.addresses().find(proc).orElseThrow());
  }

  /**
   * Handles procs that have terminated together, and notifies the procs that know their addresses.
   * If a world is being stopped, they receive one notification when it has stopped instead.
   */
  public void procsTerminated(List<ProcSupervisionState> gone) {
    gone.forEach(last -> state.addresses().forgetSubscriber(last.proc()));
    for (ProcSupervisionState last : gone) {
      if (!state.isStopping(last.proc().world())) {
        unbind(state.addresses().forgetDestination(last.proc()), last.proc(), List.of(last));
      }
    }
  }

  /** Handles the loss of the detached procs on a node that is gone. */
  public void detachedLost(ClusterNode node) {
    for (ProcId proc : state.addresses().detachedOn(node)) {
      state.addresses().forgetSubscriber(proc);
      unbind(state.addresses().forgetDestination(proc), proc, List.of());
      state.addresses().unbind(proc);
    }
  }

  /** Notifies the procs that know addresses in a world that is being removed. */
  public void worldRemoved(WorldState world) {
    unbind(
        state.addresses().subscribersOf(world.id()),
        world.id(),
        world.ranks().from(0).flatMap(slot -> state.ledger().state(slot.proc()).stream()).toList());
  }

  /**
   * @param gone the last states of the procs under the name
   */
  private void unbind(List<ProcId> subscribers, MeshName prefix, List<ProcSupervisionState> gone) {
    Set<Long> ended = nodes(gone, this::hasProcessExited);
    Set<Long> removed =
        nodes(gone, proc -> proc.health() instanceof ProcHealth.Expired lost && lost.isPermanent());
    Optional<ProcLost> loss =
        gone.stream().filter(last -> last.proc().equals(prefix)).findAny().map(this::loss);
    send(addresses(subscribers), new Unbind(state.epoch(), prefix, ended, removed, loss));
  }

  private Optional<ProcLost> loss(ProcId proc) {
    return state.ledger().state(proc).filter(last -> state.ledger().isGone(proc)).map(this::loss);
  }

  private ProcLost loss(ProcSupervisionState last) {
    return restarting(last.proc()).orElseGet(() -> last.health().loss(last.proc()));
  }

  private Optional<ProcLost> restarting(ProcId proc) {
    return state
        .world(proc.world())
        .flatMap(world -> world.goal().handedOver(proc.rank().value()))
        .map(health -> health.loss(proc));
  }

  private static Set<Long> nodes(
      List<ProcSupervisionState> procs, Predicate<ProcSupervisionState> selected) {
    return procs.stream()
        .filter(selected)
        .map(proc -> proc.incarnation().nodeUid())
        .collect(Collectors.toSet());
  }

  /**
   * Returns whether the host has reported the exit of a process that was the node of the proc. The
   * node of a LOCAL proc or a program is that of its host.
   */
  private boolean hasProcessExited(ProcSupervisionState proc) {
    return proc.health().hasExited()
        && state
            .world(proc.proc().world())
            .flatMap(WorldState::request)
            .filter(request -> request.environment() instanceof Environment.Jvm)
            .isPresent();
  }

  /**
   * Returns whether the requester is notified of address changes. Clients keep no addresses, and
   * procs that are unknown or gone can't be notified.
   */
  private boolean isSubscriber(ProcId asker) {
    return !asker.world().equals(WorldId.USER)
        && state.addresses().find(asker).isPresent()
        && !state.ledger().isGone(asker);
  }

  /**
   * Returns the addresses of subscribed procs. Each has one, because a proc without an address is
   * not subscribed.
   */
  private List<ProcAddress> addresses(List<ProcId> procs) {
    return procs.stream()
        .map(proc -> state.addresses().find(proc).orElseThrow().address())
        .toList();
  }

  private void sendAddress(List<ProcAddress> recipients, ProcId proc, JoinRequest entry) {
    send(recipients, new UpdateAddress(state.epoch(), proc, entry.incarnation(), entry.address()));
  }

  private void send(List<ProcAddress> recipients, MailboxAdminMessage message) {
    if (!recipients.isEmpty()) {
      state.emit(new Effect.NotifyProcs(recipients, message));
    }
  }

  /**
   * Returns the unknown part of the name: the proc or its world. The world of clients always
   * exists.
   */
  private MeshName missing(ProcId proc) {
    boolean isKnown = proc.world().equals(WorldId.USER) || state.world(proc.world()).isPresent();
    return isKnown ? proc : proc.world();
  }
}
