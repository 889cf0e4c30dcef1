package io.rankmesh.http;

import io.rankmesh.testing.Prerequisites;
import io.rankmesh.testing.Processes;
import io.rankmesh.testing.ReservedPorts;
import io.rankmesh.testing.Waiting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** A reverse proxy on loopback. */
final class Nginx implements AutoCloseable {
  private static final String SETTINGS =
      """
      daemon off;
      master_process off;
      pid nginx.pid;
      events {}
      http {
        access_log off;
        client_body_temp_path .; proxy_temp_path .;
        fastcgi_temp_path .; scgi_temp_path .; uwsgi_temp_path .;
        server { listen 127.0.0.1:%s; %s }
      }
      """;

  private final int port = ReservedPorts.next();
  private final Process process;

  Nginx(Path directory, String locations) throws IOException {
    String nginx = Prerequisites.program("nginx", "nginx-light").toString();
    Files.writeString(directory.resolve("nginx.conf"), SETTINGS.formatted(port, locations));
    process =
        new ProcessBuilder(nginx, "-p", directory.toString(), "-c", "nginx.conf", "-e", "errors")
            .start();
    Waiting.until("nginx listens", () -> Files.exists(directory.resolve("nginx.pid")));
  }

  String url(String path) {
    return "http://127.0.0.1:" + port + path;
  }

  @Override
  public void close() {
    process.destroyForcibly();
    Processes.awaitEnd(process.toHandle());
  }
}
