package io.rankmesh.benchmarks.casts;

import io.rankmesh.http.MeshHttp;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/** Sends the same requests as the page in a browser that is open all the time. */
final class PageReader implements AutoCloseable {
  private static final int SHORTEST_MS = 1_000;
  private static final int LONGEST_MS = 5_000;

  private final HttpClient client = HttpClient.newHttpClient();
  private final URI api;
  private final String authorization;
  private final Semaphore changes = new Semaphore(0);
  private final Semaphore refreshed = new Semaphore(0);
  private final Thread refreshes = new Thread(this::refresh, "page-refreshes");
  private final Thread events = new Thread(this::follow, "page-events");

  PageReader(MeshHttp server) {
    authorization = "Bearer " + server.token();
    api = server.address().resolve("/api/v1/");
    refreshes.start();
    events.start();
  }

  /** Waits until the page has been refreshed since the previous call. */
  void awaitRefresh() {
    refreshed.acquireUninterruptibly();
    refreshed.drainPermits();
  }

  private void refresh() {
    try {
      while (true) {
        read("overview").readAllBytes();
        refreshed.release();
        Thread.sleep(SHORTEST_MS);
        changes.drainPermits();
        changes.tryAcquire(LONGEST_MS - SHORTEST_MS, TimeUnit.MILLISECONDS);
      }
    } catch (IOException | InterruptedException e) {
      // The page is closed.
    }
  }

  private void follow() {
    try (InputStream stream = read("events")) {
      byte[] some = new byte[1 << 16];
      for (int length = stream.read(some); length >= 0; length = stream.read(some)) {
        changes.release();
      }
    } catch (IOException | InterruptedException e) {
      // The page is closed.
    }
  }

  private InputStream read(String path) throws IOException, InterruptedException {
    HttpRequest request =
        HttpRequest.newBuilder(api.resolve(path)).header("Authorization", authorization).build();
    return client.send(request, BodyHandlers.ofInputStream()).body();
  }

  @Override
  public void close() {
    refreshes.interrupt();
    events.interrupt();
  }
}
