package io.rankmesh.internal.downing;

import static io.rankmesh.internal.downing.PartitionDecisionTest.words;
import static io.rankmesh.internal.downing.Rosters.seconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.internal.downing.DowningStrategy.Observation;
import io.rankmesh.internal.downing.DowningStrategy.Verdict;
import io.rankmesh.internal.downing.DowningStrategy.Wait;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DowningStrategyTest {
  @Test
  @DisplayName("SY-8: a voter that has joined old hosts waits only for the grace period for others")
  void aLoneVoterGivesUp() {
    Roster roster = Rosters.of("s1 h1");
    var alone = Rosters.partition(roster, Set.of("s1", "h1"), Set.of(), 2);

    assertThat(Rosters.after(599, "s1", alone).mustExit()).isFalse();
    assertThat(Rosters.after(600, "s1", alone).mustExit()).isTrue();
  }

  @ParameterizedTest(name = "{0}")
  @DisplayName("SY-3: a side removes the others, or waits until the grace period is over")
  @CsvSource({
    "a loss is not stable yet, s1 s2 s3 h1 h2, s1 s2 h1, 6, '', NOTHING, false",
    "a quorum removes the others, s1 s2 s3 h1 h2, s1 s2 h1, 7, s3 h2, NOTHING, false",
    "hosts leave that to the voters, s1 s2 s3 h1 h2, h1 s1 s2, 7, '', NOTHING, false",
    "only one voter does that, s1 s2 s3 h1 h2, s2 s1 h1, 7, '', NOTHING, false",
    "the minority waits, s1 s2 s3 h1, s1 h1, 599, '', CONTROL_PLANE, false",
    "the minority's host waits, s1 s2 s3 h1, h1 s1, 599, '', CONTROL_PLANE, false",
    "a node that is alone waits, s1 s2 s3 h1 h2 h3, h1, 599, '', CONTROL_PLANE, false",
    "the minority exits after the grace period, s1 s2 s3 h1, s1 h1, 600, '', CONTROL_PLANE, true",
    "a downed voter counts until its removal, s1 s2 -s3, s1, 7, '', CONTROL_PLANE, false",
    "one of two voters has most hosts, s1 s2 h1, s1 h1, 7, s2, CONTROL_PLANE, false",
    "the other one waits, s1 s2 h1, s2, 7, '', CONTROL_PLANE, false",
    "a sole voter has half of the hosts, s1 h1 h2, s1 h1, 7, h2, NOTHING, false",
    "the other half waits, s1 h1 h2, h2, 7, '', CONTROL_PLANE, false",
    "a sole voter has lost most hosts, s1 h1 h2 h3, s1 h1, 610, '', HOSTS, false",
    "three voters have lost most hosts, s1 s2 s3 h1 h2 h3, s1 s2 s3 h1, 610, '', HOSTS, false",
    "those hosts wait, s1 h1 h2 h3, h2 h3, 599, '', CONTROL_PLANE, false",
    "they exit after the grace period, s1 h1 h2 h3, h2 h3, 600, '', CONTROL_PLANE, true",
    "the sole voter then continues, s1 h1 h2 h3, s1 h1, 611, h2 h3, HOSTS, false",
    "so do most of three, s1 s2 s3 h1 h2 h3, s1 s2 h1, 611, s3 h2 h3, HOSTS, false",
    "the only host waits, s1 h1, h1, 7, '', CONTROL_PLANE, false",
    "new hosts do not outvote it, s1 h1 +h2 +h3, s1 h2 h3, 7, '', HOSTS, false",
    "lost newcomers block nothing, s1 +s2 +h1, s1, 7, s2 h1, NOTHING, false",
    "most hosts admit a restarted voter, +s1 h1 h2 h3, h1 h2 s1, 7, h3, NOTHING, false"
  })
  void decides(
      String what, String nodes, String side, int seconds, String down, Wait wait, boolean exits) {
    Verdict verdict =
        Rosters.after(
            seconds, side.split(" ")[0], Rosters.partition(Rosters.of(nodes), words(side)));

    assertThat(verdict.down()).isEqualTo(words(down));
    assertThat(verdict.waitsFor()).isEqualTo(wait);
    assertThat(verdict.mustExit()).isEqualTo(exits);
  }

  @ParameterizedTest(name = "{0}")
  @DisplayName("SY-3: a certain exit removes a node at once, and may give the rest a quorum")
  @CsvSource({
    "a host has exited, s1 h1, s1, h1, 0, h1",
    "the sole voter has exited, s1 h1, h1, s1, 0, s1",
    "most voters have exited, s1 s2 s3, s3, s1 s2, 0, s1 s2",
    "one of two lost voters can't grant leases, s1 s2 s3 h1, s1 h1, s2, 7, s2 s3",
    "two of three lost voters can't either, s1 s2 s3 s4 s5 h1, s1 s2 h1, s3, 7, s3 s4 s5",
    "three of four lost voters can, s1 s2 s3 s4 s5 h1, s1 h1, s2, 599, s2",
    "hosts decide if no voter is left, s1 s2 s3 h1 h2 h3, h1 h2, s1 s2, 7, s1 s2 s3 h3",
    "but not a minority of them, s1 s2 s3 h1 h2 h3, h1, s1 s2, 599, s1 s2",
    "an exited host does not count against the voters, s1 s2 s3 -h1, s2 s3, h1, 7, s1 h1",
    "nor against the other hosts, s1 h1 h2 h3 h4, h1 h2, s1 h3, 7, s1 h3 h4",
    "nor does it count for anyone, s1 h1 -h2, s1, h2, 7, h2"
  })
  void certainExits(
      String what, String nodes, String side, String exited, int seconds, String down) {
    Roster roster = Rosters.of(nodes);
    Observation seen =
        Rosters.partition(roster, words(side), words(exited), roster.voters().size() / 2 + 1);

    assertThat(Rosters.after(seconds, side.split(" ")[0], seen).down()).isEqualTo(words(down));
  }

  @Test
  @DisplayName(
      "SY-3: a voter gives up most hosts only if it has not heard from them for the grace period")
  void mostHostsThatOnlyOthersHaveLost() {
    Observation seen = observed("s1 s2 s3 h1", "s2>h1 s3>h1");

    assertThat(Rosters.after(9999, "s1", seen).down()).isEmpty();
  }

  @Test
  @DisplayName("SY-3: too few voters never give up most hosts, which may have found other voters")
  void theLastVoterOfThree() {
    Observation seen = Rosters.partition(Rosters.of("s1 h1 h2"), words("s1"), Set.of(), 2);

    assertThat(Rosters.after(9999, "s1", seen).down()).isEmpty();
  }

  @Test
  @DisplayName(
      "SY-3: a host waits for a control plane that returns just before the end of the grace period")
  void aLateReturn() {
    Roster roster = Rosters.of("s1 s2 s3 h1");
    DowningStrategy strategy = new DowningStrategy("h1", Rosters.STABLE, Rosters.LEASES);
    strategy.at(Rosters.partition(roster, words("h1")), 0);
    Observation returned = Rosters.partition(roster, words("h1"), words("s1 s2"), 2);

    assertThat(strategy.at(returned, seconds(598)).mustExit()).isFalse();
    assertThat(strategy.at(returned, seconds(605)).down()).contains("s3");
    assertThat(strategy.at(returned, seconds(605)).mustExit()).isFalse();
  }

  @Test
  @DisplayName("SY-3: a spare voter that can't reach the only host is removed instead of it")
  void aBrokenLinkToTheOnlyHost() {
    assertThat(Rosters.after(7, "s1", observed("s1 s2 s3 h1", "s3>h1 h1>s3")).down())
        .containsExactly("s3");
  }

  @Test
  @DisplayName(
      "SY-3: two hosts that have lost the sole control plane do not stop the other ten nodes")
  void twoBadLinks() {
    String nodes = "s1 h1 h2 h3 h4 h5 h6 h7 h8 h9 h10 h11";
    Observation seen = observed(nodes, "h1>s1 h2>s1");

    assertThat(words(nodes)).noneMatch(node -> Rosters.after(60, node, seen).mustExit());
    assertThat(Rosters.after(7, "s1", seen).down()).containsExactly("h1", "h2");
  }

  @Test
  @DisplayName("SY-3: each loss has its own timer, which stops when the node is reachable again")
  void timers() {
    String nodes = "s1 s2 s3 h1 h2 h3 h4";
    DowningStrategy strategy = new DowningStrategy("s1", Rosters.STABLE, Rosters.LEASES);
    Observation everything = observed(nodes, "s1>h1 s1>h2 s1>s2 s1>s3");
    strategy.at(everything, 0);
    strategy.at(observed(nodes, "s1>h1"), seconds(1));
    strategy.at(observed(nodes, "s1>h1 s2>h2"), seconds(2));

    assertThat(strategy.at(observed(nodes, "s1>h1 s2>h2"), seconds(8)).down())
        .containsExactly("h1");
    assertThat(strategy.at(everything, seconds(9)).down()).isEmpty();
  }

  @Test
  @DisplayName("SY-3: when a partition heals, the hosts that return first do not outvote the rest")
  void aStaggeredReturn() {
    String nodes = "s1 h1 h2";
    DowningStrategy strategy = new DowningStrategy("s1", Rosters.STABLE, Rosters.LEASES);
    strategy.at(observed(nodes, "s1>h1 s1>h2"), 0);

    assertThat(strategy.at(observed(nodes, "s1>h2"), seconds(30)).down()).isEmpty();
    assertThat(strategy.at(observed(nodes, "s1>h2"), seconds(37)).down()).containsExactly("h2");
  }

  @ParameterizedTest(name = "{0}")
  @DisplayName("a node that waits for the control plane names the voters that it lacks")
  @CsvSource({
    "one of two is unreachable, 2, s1 s2 h1, s1 s2 h1, h1>s2, s2",
    "half are too few for any majority, 1, s1 s2 h1, s1 s2 h1, h1>s2, s2",
    "one of two has left, 2, s1 s2 h1, s1 h1, '', s2",
    "the only one is unreachable, 1, s1 h1, s1 h1, h1>s1, s1",
    "the only one has left, 1, s1 h1, h1, '', s1"
  })
  void missingVoters(
      String what, int majority, String before, String now, String losses, String missing) {
    DowningStrategy strategy = new DowningStrategy("h1", Rosters.STABLE, Rosters.LEASES);
    strategy.at(Rosters.reported("h1", Rosters.of(before), List.of(), majority), 0);

    Verdict verdict =
        strategy.at(
            Rosters.reported("h1", Rosters.of(now), PartitionDecisionTest.losses(losses), majority),
            seconds(1));

    assertThat(verdict.waitsFor()).isEqualTo(Wait.CONTROL_PLANE);
    assertThat(verdict.missingVoters()).isEqualTo(words(missing));
  }

  private static Observation observed(String nodes, String losses) {
    Roster roster = Rosters.of(nodes);
    return Rosters.reported(
        "s1", roster, PartitionDecisionTest.losses(losses), roster.voters().size() / 2 + 1);
  }
}
