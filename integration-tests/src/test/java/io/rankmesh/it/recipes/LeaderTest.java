package io.rankmesh.it.recipes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.typed.javadsl.Behaviors;
import io.rankmesh.service.ServiceSpec;
import io.rankmesh.testing.Documentation;
import io.rankmesh.testing.Waiting;
import io.rankmesh.testkit.TestActorMesh;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import javax.sql.DataSource;
import org.h2.jdbcx.JdbcDataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The recipe for one replica that leads. A lease expires only when a test says so. */
class LeaderTest {
  private static final String GUIDE = "docs/how-to/elect-a-leader.md";
  private static final Duration LONG = Duration.ofDays(1);

  private final DataSource database = emptyDatabase();
  private final Lease first = new Lease(database, /* shard= */ 0, LONG);
  private final Lease second = new Lease(database, /* shard= */ 0, LONG);

  /** Keeps the database, which ends with its last connection. */
  private Connection admin;

  private static DataSource emptyDatabase() {
    JdbcDataSource h2 = new JdbcDataSource();
    h2.setURL("jdbc:h2:mem:" + UUID.randomUUID() + ";LOCK_TIMEOUT=" + Waiting.LIMIT.toMillis());
    return h2;
  }

  @BeforeEach
  void createTables() throws SQLException {
    admin = database.getConnection();
    execute(admin, Documentation.blocks(GUIDE, "sql").getFirst());
    execute(admin, "CREATE TABLE writes (writer INT)");
  }

  @AfterEach
  void close() throws SQLException {
    admin.close();
  }

  private static void execute(Connection connection, String sql) throws SQLException {
    try (Statement statement = connection.createStatement()) {
      statement.execute(sql);
    }
  }

  private void expire() throws SQLException {
    execute(admin, "UPDATE leaders SET expires = CURRENT_TIMESTAMP - INTERVAL '1' DAY");
  }

  private static Lease.Work writeAs(int writer) {
    return transaction -> execute(transaction, "INSERT INTO writes VALUES (" + writer + ")");
  }

  private List<Integer> writers() {
    try (Statement statement = admin.createStatement();
        ResultSet rows = statement.executeQuery("SELECT DISTINCT writer FROM writes")) {
      List<Integer> writers = new ArrayList<>();
      while (rows.next()) {
        writers.add(rows.getInt(1));
      }
      return writers;
    } catch (SQLException e) {
      throw new AssertionError(e);
    }
  }

  @Test
  void theGuideShowsTheTestedCode() {
    Documentation.assertJavaIsPartOf(
        GUIDE,
        Path.of("src/test/java/io/rankmesh/it/recipes/Lease.java"),
        Path.of("src/test/java/io/rankmesh/it/recipes/Leader.java"));
  }

  @Test
  void eachShardHasOneLeaderThatKeepsItsTerm() throws SQLException {
    assertThat(first.renew()).hasValue(1);
    assertThat(second.renew()).isEmpty();
    assertThat(first.renew()).hasValue(1);
    assertThat(new Lease(database, /* shard= */ 1, LONG).renew()).hasValue(1);
  }

  @Test
  void aRenewalExtendsTheLease() throws SQLException {
    first.renew();
    expire();

    assertThat(first.renew()).hasValue(1);
    assertThat(second.renew()).isEmpty();
  }

  @Test
  void aLeaderThatWasReplacedCannotWrite() throws SQLException {
    long oldTerm = first.renew().orElseThrow();
    expire();
    long newTerm = second.renew().orElseThrow();

    assertThat(first.write(oldTerm, writeAs(1))).isFalse();
    assertThat(second.write(newTerm, writeAs(2))).isTrue();
    assertThat(writers()).containsExactly(2);
    assertThat(newTerm).isGreaterThan(oldTerm);
  }

  @Test
  void nobodyTakesOverDuringAWrite() throws SQLException {
    long term = first.renew().orElseThrow();
    expire();
    String lock = "SELECT 1 FROM leaders WHERE shard = 0 FOR UPDATE NOWAIT";

    assertThat(
            first.write(
                term,
                _ -> assertThatThrownBy(() -> execute(admin, lock)).hasMessageContaining("lock")))
        .isTrue();
    assertThat(second.renew()).hasValue(term + 1);
  }

  @Test
  void workThatFailsLeavesNothing() throws SQLException {
    long term = first.renew().orElseThrow();
    Lease.Work failing =
        transaction -> {
          writeAs(1).run(transaction);
          throw new SQLException("full");
        };

    assertThatThrownBy(() -> first.write(term, failing)).hasMessage("full");
    assertThat(writers()).isEmpty();
  }

  @Test
  @Tag("slow")
  void anotherReplicaLeadsWhenTheLeaderIsLost() {
    ServiceSpec<String> spec =
        ServiceSpec.<String>of(
                "index",
                "shard=1",
                String.class,
                spawn -> {
                  Leader.compete(spawn, database, LONG, writeAs(spawn.replica()));
                  return Behaviors.ignore();
                })
            .withReplicas(2);
    ActorTestKit kit = ActorTestKit.create();
    try (TestActorMesh<String> index = TestActorMesh.of(kit, spec)) {
      Waiting.until("a leader", () -> !writers().isEmpty());
      assertThat(writers()).hasSize(1);

      index.kill(/* shard= */ 0, /* replica= */ writers().getFirst());

      Waiting.untilAsserted(() -> {
        assertThatCode(this::expire).doesNotThrowAnyException(); // also a last renewal
        assertThat(writers()).containsExactlyInAnyOrder(0, 1);
      });
    } finally {
      kit.shutdownTestKit();
    }
  }
}
