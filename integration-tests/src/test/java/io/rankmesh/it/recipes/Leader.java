package io.rankmesh.it.recipes;

import io.rankmesh.actor.SpawnContext;
import java.sql.SQLException;
import java.time.Duration;
import java.util.OptionalLong;
import javax.sql.DataSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The task of docs/how-to/elect-a-leader.md, which each replica runs. */
final class Leader {
  private static final Logger LOG = LoggerFactory.getLogger(Leader.class);

  private Leader() {}

  static void compete(SpawnContext spawn, DataSource database, Duration duration, Lease.Work duty) {
    Lease lease = new Lease(database, spawn.rank(), duration);
    spawn.runtime().runBlocking("compete for the lead", () -> lead(lease, duty));
  }

  private static void lead(Lease lease, Lease.Work duty) {
    try {
      while (true) {
        try {
          OptionalLong term = lease.renew();
          if (term.isPresent()) {
            lease.write(term.getAsLong(), duty);
          }
        } catch (SQLException | RuntimeException e) {
          LOG.warn("shard {}: can't lead; letting the others try", lease.shard(), e);
          Thread.sleep(lease.duration().multipliedBy(2));
        }
        Thread.sleep(Duration.ofSeconds(1));
      }
    } catch (InterruptedException _) {
      // the member has stopped
    }
  }
}
