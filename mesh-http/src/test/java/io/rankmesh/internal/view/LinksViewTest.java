package io.rankmesh.internal.view;

import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.internal.diagnostics.LinkStats;
import io.rankmesh.internal.diagnostics.LinkStats.State;
import io.rankmesh.internal.diagnostics.MeshLinks;
import io.rankmesh.internal.diagnostics.MeshLinks.NodeLinks;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

class LinksViewTest {
  private static final String A = "akka://mesh@10.0.0.1:25521";
  private static final String B = "akka://mesh@10.0.0.2:25521";
  private static final String C = "akka://mesh@10.0.0.3:25521";

  private static final LinkStats BUSY =
      new LinkStats(B, State.OPEN, 1, 1200, 1000, Map.of(), 40, 9000, 2, 5, 120, 80, 7, 1);
  private static final LinkStats BROKEN =
      new LinkStats(
          C, State.DOWN, 3, 9, 6, Map.of("Unknown", 1L, "Overflow", 2L), 4, 80, 0, 0, 0, 0, 0, 0);

  private static final NodeLinks BUSY_ONLY = new NodeLinks(A, List.of(BUSY), 0);
  private static final MeshLinks LINKS =
      links(List.of(B), new NodeLinks(A, List.of(BUSY, BROKEN), 4), new NodeLinks(C, List.of(), 0));

  @Test
  @DisplayName(
      "RT-5: a row per link counts its envelopes, and the reasons of those that were returned")
  void showsEveryLink() {
    assertThat(Rendered.links(links(List.of(), LINKS.nodes().get(1), BUSY_ONLY)).text())
        .isEqualToNormalizingWhitespace(
            """
            FROM                        TO                          STATE  EPOCH  POSTED  BEGUN  RETURNED  RESENT  QUEUED  IN FLIGHT  WAITING  BYTES
            akka://mesh@10.0.0.1:25521  akka://mesh@10.0.0.2:25521  OPEN       1    1200   1000  0              2       5        120       80   9000\
            """);
    assertThat(Rendered.links(LINKS).text())
        .contains("DOWN       3       9      6  3: Overflow 2, Unknown 1       0       0");
  }

  @Test
  @DisplayName("RT-6: lost envelopes and nodes that did not reply are listed, if there are any")
  void showsLostEnvelopesAndSilentNodes() {
    assertThat(Rendered.links(LINKS).text())
        .endsWith(
            """


            akka://mesh@10.0.0.1:25521: lost 4 envelopes that had no sender
            akka://mesh@10.0.0.2:25521: no reply within 2 s\
            """);
    assertThat(Rendered.links(links(List.of(), BUSY_ONLY)).text())
        .doesNotContain("lost", "no reply");
  }

  @Test
  @DisplayName("RT-5: links as JSON have every key, in one line")
  void showsLinksToPrograms() {
    assertThat(Rendered.links(LINKS).jsonLine())
        .startsWith(
            "{'nodes':[{'node':'akka://mesh@10.0.0.1:25521','links':["
                .concat("{'peer':'akka://mesh@10.0.0.2:25521','state':'OPEN','epoch':1,")
                .concat("'posted':1200,'begun':1000,'returned':{},'frames':40,'bytes':9000,")
                .concat("'resent':2,'queued':5,'inFlight':120,'waiting':80,'received':7,")
                .concat("'duplicates':1},{")
                .replace('\'', '"'))
        .contains("\"returned\":{\"Overflow\":2,\"Unknown\":1}")
        .endsWith(
            "\"links\":[],\"lost\":0}],\"unresponsiveNodes\":[\"akka://mesh@10.0.0.2:25521\"]}");
  }

  @Test
  void reportsAnEmptyResult() {
    assertThat(Rendered.links(links(List.of())).text()).isEqualTo("there are no links");
    assertThat(Rendered.links(links(List.of(B), new NodeLinks(A, List.of(), 0))).text())
        .isEqualTo("there are no links\n\nakka://mesh@10.0.0.2:25521: no reply within 2 s");
  }

  @Test
  @DisplayName("RT-5: of some nodes only their links are shown, and which of them are silent")
  void showsSomeNodes() {
    assertThat(LINKS.of(List.of(C))).isEqualTo(links(List.of(), LINKS.nodes().get(1)));
    assertThat(LINKS.of(List.of(B))).isEqualTo(links(List.of(B)));
    assertThat(LINKS.addresses()).containsExactly(A, B, C);
  }

  private static MeshLinks links(List<String> silent, NodeLinks... nodes) {
    return new MeshLinks(List.of(nodes), silent, Duration.ofSeconds(2));
  }
}
