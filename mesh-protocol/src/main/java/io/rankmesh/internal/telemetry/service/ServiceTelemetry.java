package io.rankmesh.internal.telemetry.service;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.Extension;
import akka.actor.typed.ExtensionId;
import io.rankmesh.topology.WorldId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives each subscriber an observer of each service that a node has declared, whichever of the two
 * comes first. Thread-safe.
 */
public final class ServiceTelemetry implements Extension {
  private static final Logger LOG = LoggerFactory.getLogger(ServiceTelemetry.class);
  private static final Id ID = new Id();

  private final Map<WorldId, List<ServiceObserver>> observers = new ConcurrentHashMap<>();

  // Guarded by this.
  private final Map<WorldId, ObservedService> services = new HashMap<>();
  private final List<Subscription> subscriptions = new ArrayList<>();

  private static final class Subscription {
    private final Function<ObservedService, ServiceObserver> subscriber;

    /** The observer of each service; empty if its creation has thrown an exception. */
    private final Map<WorldId, Optional<ServiceObserver>> observers = new HashMap<>();

    Subscription(Function<ObservedService, ServiceObserver> subscriber) {
      this.subscriber = subscriber;
    }

    Optional<ServiceObserver> observerOf(ObservedService service) {
      return observers.computeIfAbsent(service.id(), first -> create(service));
    }

    private Optional<ServiceObserver> create(ObservedService service) {
      try {
        return Optional.of(subscriber.apply(service));
      } catch (RuntimeException e) {
        LOG.error(
            "service {}: has no metrics, because the registry has refused them", service.id(), e);
        return Optional.empty();
      }
    }
  }

  private ServiceTelemetry() {}

  public static ServiceTelemetry get(ActorSystem<?> system) {
    return ID.apply(system);
  }

  /** Adds a service, unless one of its name is known. */
  public synchronized void add(ObservedService service) {
    services.putIfAbsent(service.id(), service);
    connect();
  }

  /**
   * Observes all present and future services.
   *
   * @param subscriber called once for each service; if it throws, that is logged
   * @return ends the subscription
   */
  public synchronized Runnable subscribe(Function<ObservedService, ServiceObserver> subscriber) {
    Subscription subscription = new Subscription(subscriber);
    subscriptions.add(subscription);
    connect();
    return () -> unsubscribe(subscription);
  }

  private synchronized void unsubscribe(Subscription subscription) {
    subscriptions.remove(subscription);
    connect();
  }

  private void connect() {
    services.forEach((id, service) ->
        observers.put(
            id, subscriptions.stream().flatMap(it -> it.observerOf(service).stream()).toList()));
  }

  /** Returns the observers of a world, without locking. There are none unless it is a service. */
  public List<ServiceObserver> of(WorldId world) {
    return observers.getOrDefault(world, List.of());
  }

  private static final class Id extends ExtensionId<ServiceTelemetry> {
    @Override
    public ServiceTelemetry createExtension(ActorSystem<?> system) {
      return new ServiceTelemetry();
    }
  }
}
