package io.rankmesh.testkit;

import akka.actor.ActorRef;
import akka.actor.ActorSystem;
import akka.dispatch.Envelope;
import akka.dispatch.MailboxType;
import akka.dispatch.MessageQueue;
import akka.dispatch.ProducesMessageQueue;
import akka.dispatch.SingleConsumerOnlyUnboundedMailbox;
import akka.dispatch.UnboundedMailbox;
import com.typesafe.config.Config;
import io.rankmesh.internal.messaging.Delivery;
import io.rankmesh.internal.messaging.Token;
import io.rankmesh.internal.proc.lifecycle.ActorGuard;
import io.rankmesh.testkit.TestMesh.InjectedFailure;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import scala.Option;

/**
 * The mailbox type of a test mesh. Mailboxes of user actors hold back messages while their rank is
 * paused, and inject failures. {@code mesh-testkit.conf} selects this type, including for ranks
 * with their own JVM.
 */
final class FaultyMailbox implements MailboxType, ProducesMessageQueue<MessageQueue> {
  /** Matches the paths of user actors, which are children of their rank's agent. */
  private static final Pattern USERS =
      Pattern.compile("/system/(mesh-proc|mesh-host/[^/]+)/[A-Za-z_][A-Za-z0-9_-]*");

  private final MailboxType ofOthers = new SingleConsumerOnlyUnboundedMailbox();

  /** Creates the mailbox type. Akka calls this constructor by reflection. */
  FaultyMailbox(ActorSystem.Settings settings, Config config) {}

  @Override
  public MessageQueue create(Option<ActorRef> owner, Option<ActorSystem> system) {
    boolean isUsers =
        owner.isDefined() && USERS.matcher(owner.get().path().toStringWithoutAddress()).matches();
    return isUsers
        ? new Queue(RankFaults.around(owner.get(), system.get()))
        : ofOthers.create(owner, system);
  }

  private static final class Queue extends UnboundedMailbox.MessageQueue {
    private static final long serialVersionUID = 1L;

    private final transient RankFaults faults;

    private Queue(RankFaults faults) {
      this.faults = faults;
    }

    @Override
    public @Nullable Envelope dequeue() {
      if (!hasMessages()) {
        return null;
      }
      faults.awaitResumed();
      Envelope next = super.dequeue();
      return !(next.message() instanceof ActorGuard.Instruction) && faults.takeFailure()
          ? new Envelope(new Failure(next.message(), faults), next.sender())
          : next;
    }
  }

  /**
   * A substitute for a message that makes the receiver throw {@link InjectedFailure}. The original
   * message first counts as delivered, as it would if the behaviour had thrown.
   */
  private static final class Failure extends Token {
    private final Object replaced;
    private final RankFaults faults;

    private Failure(Object replaced, RankFaults faults) {
      this.replaced = replaced;
      this.faults = faults;
    }

    @Override
    public Optional<Delivery> pull(Puller actor) {
      if (replaced instanceof Token token && token.pull(actor).isEmpty()) {
        faults.failNext(); // the actor would never have seen that message
        return Optional.empty();
      }
      return Optional.of(() -> {
        throw new InjectedFailure();
      });
    }
  }
}
