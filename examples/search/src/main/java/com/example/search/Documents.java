package com.example.search;

import io.rankmesh.topology.Point;
import io.rankmesh.topology.Shape;
import java.math.BigInteger;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import javax.sql.DataSource;

/**
 * The documents in the database, from which each index can be built again. Thread-safe; methods
 * block.
 *
 * <p>The database has shards of its own, here called logs, which stay the same for any index. Each
 * log numbers its changes, so that a replica can ask for those that it lacks. The counter is a row,
 * whose lock makes the changes commit in the order of their numbers. With a sequence, a replica
 * could pass a number whose transaction is still open, and miss that change for good.
 */
final class Documents {
  /** The rows of the table {@code shards}. Another number of them needs a new database. */
  static final Shape LOGS = Shape.parse("log=3");

  private static final String NEXT_VERSION =
      "UPDATE shards SET version = version + 1 WHERE shard = ?";
  private static final String DELETE = "DELETE FROM documents WHERE id = ?";
  private static final String INSERT =
      "INSERT INTO documents SELECT ?, ?, shard, version FROM shards WHERE shard = ?";
  private static final String CHANGES =
      """
      SELECT id, body, version FROM documents WHERE shard = ? AND version > ?
      ORDER BY shard, version FETCH FIRST 20 ROWS ONLY
      """;

  record Change(String id, String text, long version) {}

  private final DataSource database;

  Documents(DataSource database) {
    this.database = database;
  }

  /**
   * Returns the logs that can have documents of an index's shard. A key's log and its shard are
   * remainders of the same hash, so they agree modulo any divisor of both numbers.
   */
  static int[] logsOf(Point shard) {
    int divisor =
        BigInteger.valueOf(LOGS.size()).gcd(BigInteger.valueOf(shard.shape().size())).intValue();
    return IntStream.range(0, LOGS.size())
        .filter(log -> log % divisor == shard.rank() % divisor)
        .toArray();
  }

  /** Adds or replaces a document. */
  void put(String id, String text) throws SQLException {
    int log = LOGS.rankOfKey(id);
    try (Connection connection = database.getConnection()) {
      connection.setAutoCommit(false); // the pool rolls back what is not committed
      update(connection, NEXT_VERSION, log);
      update(connection, DELETE, id);
      if (update(connection, INSERT, id, text, log) != 1) {
        throw new SQLException("the table shards has no row for shard " + log);
      }
      connection.commit();
    }
  }

  /** Returns the identity of the database. The versions of another one would mean other changes. */
  String origin() throws SQLException {
    try (Connection connection = database.getConnection();
        PreparedStatement select = connection.prepareStatement("SELECT id FROM origin")) {
      ResultSet row = select.executeQuery();
      if (!row.next()) {
        throw new SQLException("the table origin is empty; run schema.sql");
      }
      return row.getString(1);
    }
  }

  /** Returns the next changes in a log after a version, oldest first; none if that is current. */
  List<Change> changes(int log, long after) throws SQLException {
    try (Connection connection = database.getConnection();
        PreparedStatement select = connection.prepareStatement(CHANGES)) {
      select.setInt(1, log);
      select.setLong(2, after);
      List<Change> changes = new ArrayList<>();
      for (ResultSet rows = select.executeQuery(); rows.next(); ) {
        changes.add(new Change(rows.getString(1), rows.getString(2), rows.getLong(3)));
      }
      return changes;
    }
  }

  private static int update(Connection connection, String sql, Object... values)
      throws SQLException {
    try (PreparedStatement statement = connection.prepareStatement(sql)) {
      for (int i = 0; i < values.length; i++) {
        statement.setObject(i + 1, values[i]);
      }
      return statement.executeUpdate();
    }
  }
}
