package io.rankmesh.internal.recorder;

import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.internal.diagnostics.WorldUsage.Usage;
import io.rankmesh.protocol.host.HostMessage.HostUsage;
import io.rankmesh.topology.RankSet;
import io.rankmesh.topology.WorldId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

class SamplingRoundsTest {
  private static final WorldId TRAIN = new WorldId("train");
  private static final List<String> HOSTS = List.of("a", "b");

  private final List<Integer> samples = new ArrayList<>(); // in each round
  private final SamplingRounds rounds =
      new SamplingRounds(worlds -> samples.add(worlds.getOrDefault(TRAIN, List.of()).size()));

  private void reply(String host) {
    Usage usage = new Usage(RankSet.range(0, 1), false, Map.of());
    rounds.replied(host, Optional.of(new HostUsage(Map.of(TRAIN, List.of(usage)))));
  }

  @Test
  @DisplayName("a silent host delays one round, and has one request at a time")
  void skipsASilentHost() {
    assertThat(rounds.begin(HOSTS)).containsExactly("a", "b");
    reply("a");
    assertThat(samples).isEmpty();

    assertThat(rounds.begin(HOSTS)).containsExactly("a");
    reply("a");
    assertThat(samples).containsExactly(1, 1);

    rounds.replied("b", Optional.empty());
    assertThat(rounds.begin(HOSTS)).containsExactly("a", "b");
    HOSTS.forEach(this::reply);
    assertThat(samples).containsExactly(1, 1, 2);
  }

  @Test
  @DisplayName("a host without ranks is not asked again until a rank joins")
  void skipsAnIdleHost() {
    rounds.begin(HOSTS);
    reply("a");
    rounds.replied("b", Optional.of(new HostUsage(Map.of())));
    assertThat(rounds.begin(HOSTS)).containsExactly("a");
    reply("a");

    rounds.rankJoined();

    assertThat(rounds.begin(HOSTS)).containsExactly("a", "b");
  }
}
