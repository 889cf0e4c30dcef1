package io.rankmesh.internal.bootstrap;

import akka.actor.typed.ActorSystem;
import akka.cluster.Cluster;
import akka.http.javadsl.ConnectionContext;
import akka.http.javadsl.Http;
import akka.http.javadsl.HttpsConnectionContext;
import akka.management.cluster.bootstrap.ClusterBootstrap;
import akka.management.javadsl.AkkaManagement;
import akka.management.javadsl.ManagementRouteProviderSettings;
import akka.remote.artery.tcp.SSLEngineProvider;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigUtil;
import io.rankmesh.MeshRoles;
import io.rankmesh.internal.concurrent.Background;
import io.rankmesh.internal.discovery.Bootstrapper;
import io.rankmesh.internal.discovery.DiscoverySettings;
import io.rankmesh.internal.error.Throwables;
import io.rankmesh.internal.launch.SslEngines;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletionException;
import java.util.function.Function;

/**
 * Runs Cluster Bootstrap with Akka Management. Only control plane nodes are contact points, so only
 * they bind the management port. It serves nothing but the list of seed nodes, with the TLS
 * settings of Artery.
 */
public final class ManagementBootstrapper implements Bootstrapper {
  private static final String ARTERY_PORT = "akka.remote.artery.canonical.port";
  private static final String ROUTES = "akka.management.http.routes";
  private static final String BOOTSTRAP = "akka.management.cluster.bootstrap";

  @Override
  public Config configure(Config config) {
    Map<String, Object> settings = new HashMap<>();
    settings.put(BOOTSTRAP + ".new-cluster-enabled", isContactPoint(config));
    if (isContactPoint(config)) {
      int port = DiscoverySettings.from(config).managementPort(config.getInt(ARTERY_PORT));
      settings.put("akka.management.http.port", port);
    }

    // Any library on the class path can register routes, such as those that down members. Akka
    // Management skips a route without a class.
    config.getObject(ROUTES).keySet().stream()
        .filter(route -> !route.equals("cluster-bootstrap"))
        .forEach(route -> settings.put(ROUTES + "." + ConfigUtil.joinPath(route), ""));
    return ConfigFactory.parseMap(settings).withFallback(config);
  }

  @Override
  public void start(ActorSystem<?> system, boolean joins) {
    Config config = system.settings().config();
    Function<ManagementRouteProviderSettings, ManagementRouteProviderSettings> transport =
        config.getString("akka.remote.artery.transport").equals("tls-tcp")
            ? useTls(system)
            : Function.identity();
    AkkaManagement management = AkkaManagement.get(system);
    if (isContactPoint(config)) {
      bind(management, transport);
    } else {
      management.getRoutes(transport); // initializes Cluster Bootstrap without a server
    }
    if (joins) {
      ClusterBootstrap.get(system).start();
    }
  }

  /** Returns whether this is a control plane node with a fixed port, which discovery can list. */
  private static boolean isContactPoint(Config config) {
    return config.getStringList("akka.cluster.roles").contains(MeshRoles.SYSTEM)
        && config.getInt(ARTERY_PORT) != 0;
  }

  private static void bind(
      AkkaManagement management,
      Function<ManagementRouteProviderSettings, ManagementRouteProviderSettings> transport) {
    try {
      Background.fromAkka(management.start(transport)).join();
    } catch (CompletionException e) {
      throw new IllegalStateException(
          "the management port %d (the node's port plus mesh.discovery.management-port-offset) can't be bound: %s"
              .formatted(management.settings().getHttpEffectiveBindPort(), Throwables.message(e)),
          e);
    }
  }

  /**
   * Makes Cluster Bootstrap's probes use Artery's TLS keys, and returns a function that does so for
   * the management server. The probes use Akka HTTP's default client context, so this method
   * replaces that context until the node is up.
   */
  private static Function<ManagementRouteProviderSettings, ManagementRouteProviderSettings> useTls(
      ActorSystem<?> system) {
    SSLEngineProvider engines = SslEngines.of(system);
    Http http = Http.get(system);
    HttpsConnectionContext standard = http.defaultClientHttpsContext();
    http.setDefaultClientHttpsContext(
        ConnectionContext.httpsClient(engines::createClientSSLEngine));
    Cluster.get(system)
        .registerOnMemberUp((Runnable) () -> http.setDefaultClientHttpsContext(standard));

    String host = system.address().getHost().orElseThrow();
    int port = system.address().getPort().orElseThrow();
    HttpsConnectionContext server =
        ConnectionContext.httpsServer(() -> engines.createServerSSLEngine(host, port));
    return settings -> settings.withHttpsConnectionContext(server);
  }
}
