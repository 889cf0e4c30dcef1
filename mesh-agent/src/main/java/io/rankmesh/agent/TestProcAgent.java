package io.rankmesh.agent;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.testkit.typed.javadsl.ManualTime;
import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorRef;
import akka.annotation.ApiMayChange;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.rankmesh.actor.ActorType;
import io.rankmesh.internal.host.HostSettings;
import io.rankmesh.internal.lockstep.Lockstep;
import io.rankmesh.internal.proc.ActorTypes;
import io.rankmesh.internal.proc.ProcSettings;
import io.rankmesh.internal.proc.ProcSetup;
import io.rankmesh.internal.wire.PayloadCodec;
import io.rankmesh.protocol.Ack;
import io.rankmesh.protocol.Epoch;
import io.rankmesh.protocol.host.ClusterNode;
import io.rankmesh.protocol.host.HostMessage;
import io.rankmesh.protocol.proc.MailboxAdminMessage;
import io.rankmesh.protocol.proc.MeshAgentMessage;
import io.rankmesh.protocol.proc.MeshAgentMessage.GspawnResult;
import io.rankmesh.protocol.proc.ProcMessage;
import io.rankmesh.protocol.routing.Payload;
import io.rankmesh.protocol.system.JoinReply;
import io.rankmesh.protocol.system.SystemMessage;
import io.rankmesh.topology.Incarnation;
import io.rankmesh.topology.ProcId;
import io.rankmesh.topology.Shape;
import io.rankmesh.topology.WorldId;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;

/**
 * The real ProcAgent, which runs the actors of one rank, in an {@link ActorTestKit}. The test
 * advances the time. The control plane and the host are probes.
 *
 * <pre>{@code
 * ActorTestKit kit = ActorTestKit.create(ManualTime.config());
 * TestProcAgent agent = TestProcAgent.spawn(kit, Tally.TYPE);
 * ActorRef<Add> votes = agent.spawnActor("votes", Tally.TYPE, new Params(0));
 * agent.ref().tell(new GetState(new ResourceName("votes"), probe.ref()));
 * }</pre>
 *
 * <p>{@link #ref} accepts every {@link ProcMessage}. The agent reads {@code mesh.proc} from the
 * configuration of the kit, and stops with the kit. It does not watch the cluster: to report the
 * loss of another proc, send {@link MailboxAdminMessage.Unbind}, as the control plane does.
 *
 * <p>Methods block for at most the kit's timeout, and then throw {@link AssertionError}. Not
 * thread-safe.
 */
@ApiMayChange
public final class TestProcAgent {
  /** The incarnation of the proc, for messages such as {@link ProcMessage.Stop}. */
  public static final Incarnation INCARNATION = new Incarnation(7, 42);

  private final ActorTestKit kit;
  private final Lockstep lockstep;
  private final Shape shape;
  private final TestProbe<SystemMessage> controlPlane;
  private final TestProbe<HostMessage> host;
  private final CompletableFuture<Integer> exit = new CompletableFuture<>();
  private final ActorRef<ProcMessage> ref;

  private TestProcAgent(
      ActorTestKit kit, ProcId proc, Shape shape, Config config, ActorTypes types) {
    this.kit = kit;
    this.lockstep = new Lockstep(kit);
    this.shape = shape;
    this.controlPlane = kit.createTestProbe(SystemMessage.class);
    this.host = kit.createTestProbe(HostMessage.class);
    ProcSettings settings = ProcSettings.from(config);
    String node = kit.system().address().toString();
    ProcSetup setup =
        new ProcSetup(
            proc,
            0,
            settings.mode(),
            INCARNATION,
            node,
            new ClusterNode(node, INCARNATION.nodeUid()),
            ProcessHandle.current().pid(),
            HostSettings.from(config).labels(),
            types,
            false,
            Optional.of(host.ref()),
            controlPlane.ref(),
            settings,
            lockstep::now,
            lockstep::now,
            this::onExit);
    this.ref = lockstep.spawn(ProcAgent.create(setup));
  }

  /**
   * Spawns the agent of {@code test[0]}, the only rank of its world.
   *
   * @param types actor types that it can spawn, in addition to those registered on the class path
   * @throws IllegalArgumentException if the kit was not created with {@link ManualTime#config}
   */
  public static TestProcAgent spawn(ActorTestKit kit, ActorType<?, ?>... types) {
    return spawn(kit, new WorldId("test").proc(0), Shape.of(1), "", types);
  }

  /**
   * Spawns the agent of any rank, like {@link #spawn(ActorTestKit, ActorType...)}. Agents that run
   * in one kit at the same time need different ids.
   *
   * @param shape shape of the world
   * @param settings override {@code mesh.proc} and {@code mesh.host.labels} for this agent, as
   *     HOCON
   * @throws IndexOutOfBoundsException if the world has no such rank
   */
  public static TestProcAgent spawn(
      ActorTestKit kit, ProcId proc, Shape shape, String settings, ActorType<?, ?>... types) {
    shape.point(proc.rank().value());
    Config config =
        ConfigFactory.parseString(settings).withFallback(kit.system().settings().config());
    ActorTypes registered = ActorTypes.load(kit.system().dynamicAccess().classLoader());
    return new TestProcAgent(kit, proc, shape, config.resolve(), registered.with(List.of(types)));
  }

  /** Returns the agent. */
  public ActorRef<ProcMessage> ref() {
    return ref;
  }

  /** Returns the probe for the control plane. Its first message is {@link SystemMessage.Join}. */
  public TestProbe<SystemMessage> controlPlane() {
    return controlPlane;
  }

  /** Returns the probe for the host that started the proc. */
  public TestProbe<HostMessage> host() {
    return host;
  }

  /** Returns the time on the agent's clock, which follows the manual time of the kit. */
  public Instant now() {
    return lockstep.now();
  }

  /**
   * Advances the time of the whole kit. Unlike {@link ManualTime#timePasses}, this method misses no
   * timer of the agent: the agent first handles all earlier messages, and then each timer at its
   * due time.
   *
   * <p>This method does not wait for the actors that the agent has spawned, because they may block.
   * If one must react before a timeout, wait for its reaction before advancing the time that far.
   * The timeouts of {@code mesh.link} are measured in real time.
   */
  public void timePasses(Duration amount) {
    // An agent that has exited handles no messages, but stays alive while one of its actors blocks.
    lockstep.await(CompletableFuture.anyOf(exit, lockstep.ping(ref)));
    lockstep.timePasses(amount);
  }

  /**
   * Accepts the agent's request to join, as the control plane and the host do. Until then, the
   * agent runs actors, but neither reports their failures nor sends messages to other procs. Call
   * this method before time passes, because the agent repeats the request.
   *
   * @param epoch epoch of the control plane; the agent ignores commands of older ones
   */
  public void join(Epoch epoch) {
    SystemMessage.Join join = controlPlane.expectMessageClass(SystemMessage.Join.class);
    join.replyTo().tell(new JoinReply.Joined(join.proc(), epoch));
    host.expectMessageClass(HostMessage.ProcReady.class).replyTo().tell(new Ack());
  }

  /**
   * Spawns an actor with {@link MeshAgentMessage.Gspawn}, and waits until it is running. As in a
   * mesh, the agent receives only the name of the type and the serialized parameters.
   *
   * @throws AssertionError with the reason if the actor does not start
   */
  public <M, P> ActorRef<M> spawnActor(String name, ActorType<M, P> type, P params) {
    TestProbe<GspawnResult> caller = kit.createTestProbe(GspawnResult.class);
    ref.tell(
        new MeshAgentMessage.Gspawn(
            type.qualifiedName(),
            name,
            payload(params),
            shape,
            Optional.empty(),
            Optional.empty(),
            caller.ref()));
    GspawnResult result = caller.receiveMessage();
    if (result instanceof GspawnResult.Error error) {
      throw new AssertionError(error.text());
    }
    return ((GspawnResult.Success) result).reference().unsafeUpcast();
  }

  /** Serializes the parameters of an actor, for messages that the test creates itself. */
  public Payload payload(Object params) {
    return new PayloadCodec(kit.system()).encode(params);
  }

  /** Returns the exit code of the proc, or empty while it is running. The JVM does not exit. */
  public OptionalInt exitCode() {
    lockstep.awaitIdle();
    return exit.isDone() ? OptionalInt.of(exit.join()) : OptionalInt.empty();
  }

  private void onExit(int code) {
    if (!exit.complete(code)) {
      exit.obtrudeException(new AssertionError("the proc has exited twice"));
    }
  }
}
