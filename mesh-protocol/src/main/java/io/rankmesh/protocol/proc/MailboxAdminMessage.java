package io.rankmesh.protocol.proc;

import com.fasterxml.jackson.annotation.JsonTypeName;
import io.rankmesh.actor.FailureCause;
import io.rankmesh.actor.FailureCause.ProcLost;
import io.rankmesh.protocol.Epoch;
import io.rankmesh.protocol.OfEpoch;
import io.rankmesh.topology.Incarnation;
import io.rankmesh.topology.MeshName;
import io.rankmesh.topology.ProcAddress;
import io.rankmesh.topology.ProcId;
import java.util.Optional;
import java.util.Set;

/**
 * Messages with which the control plane updates a proc's address book. The proc ignores messages
 * with an older epoch.
 */
public sealed interface MailboxAdminMessage extends ProcMessage, OfEpoch {
  /**
   * Sets the current address of a proc. The control plane sends this message in reply to {@code
   * SystemMessage.Resolve}, and again to the same askers when the address changes. An address of an
   * older incarnation is ignored.
   */
  @JsonTypeName("mailbox.update-address")
  record UpdateAddress(Epoch epoch, ProcId proc, Incarnation incarnation, ProcAddress address)
      implements MailboxAdminMessage {}

  /**
   * Notifies the asker that a proc does not exist. Envelopes that wait for its address are returned
   * to their senders. This is the other reply to {@code SystemMessage.Resolve}.
   *
   * @param missing the world if it does not exist, otherwise the proc
   * @param loss present if the proc has existed, and is lost
   */
  @JsonTypeName("mailbox.no-such-proc")
  record NoSuchProc(Epoch epoch, ProcId proc, MeshName missing, Optional<ProcLost> loss)
      implements MailboxAdminMessage {

    /** Returns why messages to the proc are undeliverable. */
    public FailureCause reason() {
      return loss.isPresent() ? loss.get() : new FailureCause.NoSuchName(missing);
    }
  }

  /**
   * Removes the addresses of a world that was evicted or has stopped, or the address of a proc that
   * has exited. The control plane sends this message to all procs that have received one of these
   * addresses.
   *
   * @param prefix a world or a proc
   * @param ended Akka uids of nodes whose process is known to have exited. Links to these nodes are
   *     closed immediately.
   * @param removed Akka uids of nodes that are lost with their host. Links to these nodes are
   *     closed once the nodes can no longer begin to handle the messages in transit, which takes up
   *     to {@code echo-ttl}.
   * @param loss present if the prefix is a proc that is lost
   */
  @JsonTypeName("mailbox.unbind")
  record Unbind(
      Epoch epoch, MeshName prefix, Set<Long> ended, Set<Long> removed, Optional<ProcLost> loss)
      implements MailboxAdminMessage {}
}
