package com.example.search;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.zaxxer.hikari.HikariDataSource;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import org.h2.tools.Server;

/** Connections to the database, and an H2 server that takes the place of your own database. */
public final class Database {
  private Database() {}

  /** Returns a pool that connects at its first use, so that the database may start later. */
  static HikariDataSource pool(Config settings) {
    HikariDataSource pool = new HikariDataSource();
    pool.setJdbcUrl(settings.getString("url"));
    pool.setUsername(settings.getString("user"));
    pool.setPassword(settings.getString("password"));
    pool.setInitializationFailTimeout(-1);
    pool.setConnectionTimeout(5_000);
    return pool;
  }

  /**
   * Serves the database, and creates it if necessary.
   *
   * @param args its directory and its port
   */
  public static void main(String[] args) throws SQLException {
    Config settings = ConfigFactory.load().getConfig("search");
    System.setProperty("h2.bindAddress", settings.getString("interface")); // before H2 is loaded
    Path directory = Path.of(args[0]).toAbsolutePath();
    String url = "jdbc:h2:" + directory.resolve("search") + ";DB_CLOSE_DELAY=-1;WRITE_DELAY=0";
    try (Connection connection =
        DriverManager.getConnection(
            url, settings.getString("database.user"), settings.getString("database.password"))) {
      connection.createStatement().execute("RUNSCRIPT FROM 'classpath:schema.sql'");
    }
    Server.createTcpServer("-baseDir", directory.toString(), "-tcpPort", args[1], "-tcpAllowOthers")
        .start();
  }
}
