package io.rankmesh.internal.launch;

import akka.actor.ExtendedActorSystem;
import akka.actor.typed.ActorSystem;
import akka.remote.artery.tcp.SSLEngineProvider;
import akka.remote.artery.tcp.SSLEngineProviderSetup;
import java.util.Optional;

/** Provides Artery's TLS configuration to the other connections of a node. */
public final class SslEngines {
  private SslEngines() {}

  /** Returns the SSLEngineProvider that Artery is configured with, created in the same way. */
  public static SSLEngineProvider of(ActorSystem<?> system) {
    ExtendedActorSystem classic = (ExtendedActorSystem) system.classicSystem();
    Optional<SSLEngineProviderSetup> own =
        classic.settings().setup().get(SSLEngineProviderSetup.class);
    if (own.isPresent()) {
      return own.get().sslEngineProvider().apply(classic);
    }
    String name =
        system.settings().config().getString("akka.remote.artery.ssl.ssl-engine-provider");
    try {
      return Class.forName(name, true, classic.dynamicAccess().classLoader())
          .asSubclass(SSLEngineProvider.class)
          .getConstructor(akka.actor.ActorSystem.class)
          .newInstance(classic);
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("the SSL engine provider " + name + " can't be created", e);
    }
  }
}
