package io.rankmesh.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rankmesh.admin.RankOutput;
import io.rankmesh.internal.view.JsonWriter;
import io.rankmesh.topology.ProcId;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

class RankLogTest {
  @Test
  @DisplayName("lost output is an error that names the cause, unless some lines are left")
  void reportsLostOutput() {
    ProcId proc = ProcId.parse("train[1]");
    RankLog log = new RankLog(10);

    log.accept(new RankOutput.Lost(proc, "its host is gone"));
    assertThatThrownBy(log::lines).hasMessage("proc train[1]: its host is gone");

    log.accept(new RankOutput.Bytes(proc, 2, RankOutput.Stream.STDOUT, 0, new byte[] {'x'}));
    assertThat(JsonWriter.line(log.lines())).contains("\"text\":\"x\"");
  }
}
