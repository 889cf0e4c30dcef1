package io.rankmesh.internal.downing;

import static io.rankmesh.internal.downing.PartitionDecisionTest.words;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.Set;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RosterTest {
  @ParameterizedTest(name = "{0}")
  @CsvSource({
    "most voters and half of the hosts, s1 s2 s3 h1 h2, s1 s2 h1, true, true",
    "half of each, s1 s2 h1 h2, s1 h1, false, true",
    "all hosts against voters that can grant leases, s1 s2 s3 h1, s1 h1, false, true",
    "all hosts against too few voters, s1 s2 h1, s1 h1, true, true",
    "a minority of the voters, s1 s2 s3, s1, false, false"
  })
  @DisplayName("SY-3: a side has a quorum, can only keep the others from having one, or has no say")
  void weighsASide(String what, String nodes, String side, boolean hasQuorum, boolean hasVeto) {
    Roster roster = Rosters.of(nodes);

    assertThat(roster.hasQuorum(words(side), Set.of(), 2)).isEqualTo(hasQuorum);
    assertThat(roster.hasVeto(words(side), 2)).isEqualTo(hasVeto);
  }
}
