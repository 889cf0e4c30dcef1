package io.rankmesh.it.recipes;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.UUID;
import javax.sql.DataSource;

/** The lock of docs/how-to/elect-a-leader.md, as one member sees it. */
record Lease(DataSource database, int shard, Duration duration, String owner) {
  Lease(DataSource database, int shard, Duration duration) {
    this(database, shard, duration, UUID.randomUUID().toString());
  }

  interface Work {
    void run(Connection transaction) throws SQLException;
  }

  /** Takes or extends the lease. Returns its term, or nothing if another member leads. */
  OptionalLong renew() throws SQLException {
    String sql =
        """
        UPDATE leaders
        SET term = CASE WHEN owner = ? THEN term ELSE term + 1 END, owner = ?,
            expires = CURRENT_TIMESTAMP + CAST(? AS INTEGER) * INTERVAL '1' SECOND
        WHERE shard = ? AND (owner = ? OR expires <= CURRENT_TIMESTAMP)
        """;
    try (Connection connection = database.getConnection();
        PreparedStatement claim = connection.prepareStatement(sql, new String[] {"term"})) {
      connection.setAutoCommit(true);
      claim.setString(1, owner);
      claim.setString(2, owner);
      claim.setLong(3, duration.toSeconds());
      claim.setInt(4, shard);
      claim.setString(5, owner);
      claim.executeUpdate();
      ResultSet row = claim.getGeneratedKeys();
      return row.next() ? OptionalLong.of(row.getLong(1)) : OptionalLong.empty();
    }
  }

  /** Commits the work if the term is still the latest, and returns whether it was. */
  boolean write(long term, Work work) throws SQLException {
    String sql = "SELECT 1 FROM leaders WHERE shard = ? AND term = ? FOR UPDATE";
    try (Connection transaction = database.getConnection();
        PreparedStatement fence = transaction.prepareStatement(sql)) {
      transaction.setAutoCommit(false);
      try {
        fence.setInt(1, shard);
        fence.setLong(2, term);
        if (!fence.executeQuery().next()) {
          return false;
        }
        work.run(transaction);
        transaction.commit();
        return true;
      } finally {
        transaction.rollback(); // does nothing after the commit
      }
    }
  }
}
