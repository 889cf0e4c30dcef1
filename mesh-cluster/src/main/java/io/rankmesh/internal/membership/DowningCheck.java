package io.rankmesh.internal.membership;

import akka.actor.typed.ActorSystem;
import com.typesafe.config.Config;
import io.rankmesh.MeshRoles;
import io.rankmesh.internal.settings.DowningProviders;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Warns about settings with which lost nodes are never removed, or removed nodes keep running. */
public final class DowningCheck {
  private static final Logger LOG = LoggerFactory.getLogger(DowningCheck.class);

  private static final String SHUTDOWN = "akka.cluster.run-coordinated-shutdown-when-down";

  private DowningCheck() {}

  public static void warn(ActorSystem<?> system) {
    complaints(system.settings().config()).forEach(LOG::warn);
  }

  /** Returns the problems, each with its remedy. */
  static List<String> complaints(Config config) {
    List<String> complaints = new ArrayList<>();
    if (config.getString(DowningProviders.PATH).isEmpty()) {
      complaints.add(
          DowningProviders.PATH
              + " is empty: the ranks and the control plane of a lost node are not replaced until"
              + " you run `mesh down`. Enable Akka's split brain resolver on every node");
    }
    if (!config.getBoolean(SHUTDOWN)
        && config.getStringList("akka.cluster.roles").contains(MeshRoles.HOST)) {
      complaints.add(
          SHUTDOWN
              + " is off: ranks may keep running after this host was downed. Turn it on, or"
              + " terminate the ActorSystem when its node is removed");
    }
    return complaints;
  }
}
