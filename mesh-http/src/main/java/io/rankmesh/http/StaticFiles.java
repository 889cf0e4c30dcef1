package io.rankmesh.http;

import akka.http.javadsl.model.ContentType;
import akka.http.javadsl.model.HttpEntities;
import akka.http.javadsl.model.HttpEntity;
import akka.http.javadsl.server.Directives;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;

/**
 * The files that the route serves from memory. Page files need no token, so they are listed by
 * name: no request can select any other resource.
 */
final class StaticFiles {
  private static final List<String> PAGE =
      List.of(
          "index.html",
          "page.css",
          "world.css",
          "copy.svg",
          "icon.svg",
          "charts.js",
          "commands.js",
          "documents.js",
          "elements.js",
          "findings.js",
          "format.js",
          "lanes.js",
          "map.js",
          "measures.js",
          "page.js",
          "rank.js",
          "server.js",
          "stacks.js",
          "timeline.js",
          "view.js",
          "world.js");

  private StaticFiles() {}

  /** Returns the files of the web page by name. They contain no data of a mesh. */
  static Map<String, HttpEntity.Strict> page() {
    Map<String, HttpEntity.Strict> files = new HashMap<>();
    PAGE.forEach(name -> files.put(name, read("page/" + name)));
    String uplot = "/META-INF/resources/webjars/uplot/" + uplotVersion() + "/dist/";
    files.put("uplot.js", read(uplot + "uPlot.esm.js"));
    files.put("uplot.css", read(uplot + "uPlot.min.css"));
    return Map.copyOf(files);
  }

  /** Returns the version of uPlot, which is part of the paths in its WebJar. */
  private static String uplotVersion() {
    Properties artifact = new Properties();
    try (InputStream file = open("/META-INF/maven/org.webjars.npm/uplot/pom.properties")) {
      artifact.load(file);
      return artifact.getProperty("version");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Reads a resource, relative to this package. Its extension determines the content type. */
  static HttpEntity.Strict read(String name) {
    ContentType type = Directives.defaultContentTypeResolver().resolve(name);
    try (InputStream file = open(name)) {
      return HttpEntities.create(type, file.readAllBytes());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * Opens a resource. Uses the class loader for an absolute name, because nothing else finds a
   * WebJar on the module path.
   */
  private static InputStream open(String name) {
    InputStream file =
        name.startsWith("/")
            ? StaticFiles.class.getClassLoader().getResourceAsStream(name.substring(1))
            : StaticFiles.class.getResourceAsStream(name);
    return Objects.requireNonNull(file, name + ": not on the class path");
  }
}
