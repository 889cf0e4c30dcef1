package io.rankmesh.internal.host;

import static java.time.Duration.ZERO;
import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.TestProbe;
import io.rankmesh.admin.Environment;
import io.rankmesh.internal.diagnostics.ChildState;
import io.rankmesh.internal.diagnostics.HostProcs;
import io.rankmesh.internal.diagnostics.HostProcs.HostProc;
import io.rankmesh.internal.diagnostics.MeshLinks.NodeLinks;
import io.rankmesh.protocol.host.HostMessage;
import io.rankmesh.protocol.host.HostStopResult;
import io.rankmesh.topology.ProcIncarnation;
import io.rankmesh.topology.WorldId;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** Replies of a host to requests for its procs and links. */
class HostProcsTest extends HostTest {
  private static final WorldId TRAIN = TestHost.TRAIN;
  private static final ProcIncarnation TRAIN0 = TestHost.proc(TRAIN, 0);
  private static final long PID = ProcessHandle.current().pid();

  @Test
  void aHostWithoutProcsReportsItsIdentity() {
    TestProbe<HostProcs> caller = host.probe(HostProcs.class);
    host.agent.tell(new HostMessage.ListProcs(caller.getRef()));

    caller.expectMessage(new HostProcs(TestHost.NODE, PID, List.of()));
  }

  @Test
  @DisplayName("HA-4: a host lists the state, age and exit of each proc")
  void aHostListsTheStateOfEachProc() {
    CountDownLatch release = host.holdUpStarts();
    host.spawn(TestHost.sh("trap '' TERM; echo; exec sleep 600"), TRAIN, 0);
    assertThat(host.list()).containsExactly(shown(ChildState.STARTING, 0, ZERO, ""));
    release.countDown();
    long pid = host.starts.receiveMessage().pid();
    host.now.set(TestHost.NOW.plusSeconds(5));
    Duration age = Duration.ofSeconds(5);
    assertThat(host.list()).containsExactly(shown(ChildState.RUNNING, pid, age, ""));
    host.ready(TRAIN0);
    assertThat(host.list()).containsExactly(shown(ChildState.READY, pid, age, ""));
    host.lines.receiveMessage();
    TestProbe<HostStopResult> stop = host.stopWorld(TRAIN, TestHost.LONG);
    assertThat(host.list()).containsExactly(shown(ChildState.STOPPING, pid, age, ""));
    ProcessHandle.of(pid).orElseThrow().destroyForcibly();
    stop.receiveMessage();

    assertThat(host.list())
        .containsExactly(shown(ChildState.KILLED, pid, age, "was killed by signal 9"));
  }

  @Test
  void aLocalProcHasThePidOfItsHost() {
    host.spawn(new Environment.Local(), TRAIN, 0);
    host.starts.receiveMessage();

    assertThat(host.list()).containsExactly(shown(ChildState.RUNNING, PID, ZERO, ""));
  }

  @Test
  @DisplayName(
      "SA-21: ProcReady of an unknown proc or of another start is acknowledged and ignored")
  void readyOfAnUnknownProcIsIgnored() {
    host.running(TestHost.sleep(), TRAIN);

    host.ready(new ProcIncarnation(TRAIN.proc(0), TestHost.START - 1));
    host.ready(new ProcIncarnation(TRAIN.proc(0), TestHost.START + 1));
    host.ready(TestHost.proc(TRAIN, 1));

    assertThat(host.list()).extracting(HostProc::state).containsExactly(ChildState.RUNNING);
  }

  @Test
  @DisplayName("RT-5: a host reports the links of its node")
  void aHostReportsTheLinksOfItsNode() {
    TestProbe<NodeLinks> caller = host.probe(NodeLinks.class);
    host.agent.tell(new HostMessage.ListLinks(caller.getRef()));

    NodeLinks nodeLinks = caller.receiveMessage();
    assertThat(nodeLinks.node()).isEqualTo(kit.system().address().toString());
    assertThat(nodeLinks.links()).isEmpty();
    assertThat(nodeLinks.lost()).isZero();
  }

  private static HostProc shown(ChildState state, long pid, Duration age, String end) {
    return new HostProc(TRAIN0, state, pid, age, end);
  }
}
