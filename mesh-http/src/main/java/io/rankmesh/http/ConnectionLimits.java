package io.rankmesh.http;

import static scala.jdk.javaapi.DurationConverters.toScala;

import akka.Done;
import akka.NotUsed;
import akka.http.javadsl.model.HttpEntities;
import akka.http.javadsl.model.HttpEntity;
import akka.http.javadsl.model.HttpRequest;
import akka.http.javadsl.model.HttpResponse;
import akka.http.javadsl.model.headers.Connection;
import akka.http.javadsl.settings.ServerSettings;
import akka.stream.KillSwitch;
import akka.stream.KillSwitches;
import akka.stream.javadsl.Flow;
import akka.stream.javadsl.Keep;
import akka.stream.javadsl.Source;
import akka.util.ByteString;
import com.typesafe.config.Config;
import io.rankmesh.internal.concurrent.Background;
import io.rankmesh.internal.concurrent.Futures;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeoutException;

/** Keeps slow or numerous clients from exhausting the resources of a node. */
final class ConnectionLimits {
  private static final int PART_BYTES = 64 * 1024;

  private final HttpSettings settings;
  private final Semaphore permits;

  ConnectionLimits(HttpSettings settings) {
    this.settings = settings;
    this.permits = new Semaphore(settings.maxConnections());
  }

  /** Returns {@code akka.http.server}, overridden by {@code mesh.http.server} and these limits. */
  ServerSettings serverSettings(Config config) {
    ServerSettings base =
        ServerSettings.create(
            config.getConfig("mesh.http.server").atPath("akka.http.server").withFallback(config));
    // Must not expire before a timeout response or a heartbeat is sent.
    Duration idle = settings.responseTimeout().plus(settings.heartbeat());
    return base.withTimeouts(
            base.getTimeouts()
                .withRequestTimeout(toScala(settings.responseTimeout()))
                .withLingerTimeout(toScala(settings.responseTimeout()))
                .withIdleTimeout(toScala(idle)))
        .withBacklog(settings.maxConnections())
        // Leaves room to accept the connections that admit() closes.
        .withMaxConnections(2 * settings.maxConnections());
  }

  /**
   * Returns the handler of one connection. Akka HTTP has no deadline for receiving a request, and
   * each byte resets its idle timeout. So a connection serves one request, which must arrive in
   * time.
   */
  Flow<HttpRequest, HttpResponse, NotUsed> around(Flow<HttpRequest, HttpResponse, ?> handler) {
    return Flow.of(HttpRequest.class)
        .initialTimeout(settings.requestTimeout())
        .recoverWithRetries(1, TimeoutException.class, Source::empty)
        .viaMat(KillSwitches.single(), Keep.right())
        .via(handler)
        .map(response -> inParts(response).addHeader(Connection.create("close")))
        .watchTermination((connection, closed) -> admit(connection, Background.fromAkka(closed)));
  }

  /**
   * Streams a large body. The idle timeout no longer applies once the last part has been handed to
   * TCP, so a client that does not read could otherwise pin the whole body in memory.
   */
  private static HttpResponse inParts(HttpResponse response) {
    if (!(response.entity() instanceof HttpEntity.Strict body)
        || body.getData().size() <= PART_BYTES) {
      return response;
    }
    ByteString data = body.getData();
    Source<ByteString, NotUsed> parts =
        Source.range(0, data.size() - 1, PART_BYTES)
            .map(from -> data.slice(from, from + PART_BYTES));
    return response.withEntity(HttpEntities.create(body.getContentType(), data.size(), parts));
  }

  /** Closes a connection beyond the limit, so that its client fails fast instead of queueing. */
  private NotUsed admit(KillSwitch connection, CompletionStage<Done> closed) {
    if (permits.tryAcquire()) {
      Futures.always(closed, permits::release);
    } else {
      connection.shutdown();
    }
    return NotUsed.getInstance();
  }
}
