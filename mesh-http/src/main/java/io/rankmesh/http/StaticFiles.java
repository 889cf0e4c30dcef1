package io.rankmesh.http;

import akka.http.javadsl.model.ContentType;
import akka.http.javadsl.model.HttpEntities;
import akka.http.javadsl.model.HttpEntity;
import akka.http.javadsl.server.Directives;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The files that the route serves from memory. Page files need no token, so they are listed by
 * name: no request can select any other resource.
 */
final class StaticFiles {
  private StaticFiles() {}

  /** Returns the files of the web page by name. They contain no data of a mesh. */
  static Map<String, HttpEntity.Strict> page() {
    return Stream.of(
            "index.html",
            "page.css",
            "copy.svg",
            "icon.svg",
            "commands.js",
            "elements.js",
            "format.js",
            "map.js",
            "page.js",
            "rank.js",
            "server.js",
            "stacks.js",
            "world.js")
        .collect(Collectors.toUnmodifiableMap(name -> name, name -> read("page/" + name)));
  }

  /** Reads a resource of this package. Its extension determines the content type. */
  static HttpEntity.Strict read(String name) {
    ContentType type = Directives.defaultContentTypeResolver().resolve(name);
    try (InputStream file = StaticFiles.class.getResourceAsStream(name)) {
      return HttpEntities.create(type, Objects.requireNonNull(file, name).readAllBytes());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
