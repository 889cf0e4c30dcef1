package io.rankmesh.admin;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class RankFailureTest {
  @Test
  void ignoresAnErrorThatOnlyResemblesAName() {
    assertThat(RankFailure.ofError("w[1] x").map(RankFailure::rank)).contains(1);
    assertThat(RankFailure.ofError("3[1] x")).isEmpty();
    assertThat(RankFailure.ofError("w[99999999999] x")).isEmpty();
    assertThat(RankFailure.ofError("w[1].a[99999999999]: x")).isEmpty();
  }
}
