package io.rankmesh.it;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigResolveOptions;
import io.rankmesh.internal.settings.UnknownSettings;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Every setting that the repository names exists. HOCON would silently ignore a stale name. */
class SettingNamesTest {
  private static final Path CHECKOUT = Path.of("..");

  /** A name in one of the sections, or one with a hyphen. Method calls do not match. */
  private static final Pattern NAME =
      Pattern.compile(
          "(?:(?<![\\w./-])|(?<=-D))mesh\\."
              + "(?:(?:client|system|host|proc|link|code|store|discovery|http|metrics)\\.|[a-z]+-)"
              + "[a-z]++(?:[.-][a-z]++)*+(?![\\w(])");

  private static final Pattern HOCON_BLOCK = Pattern.compile("```hocon\n(.*?)```", Pattern.DOTALL);

  /** The system properties of the link simulation. */
  private static final Set<String> NOT_SETTINGS =
      Set.of("mesh.link.histories", "mesh.link.seed", "mesh.link.steps", "mesh.store.seed");

  private static final Map<String, String> FILES = new TreeMap<>();

  private final UnknownSettings settings = new UnknownSettings(getClass().getClassLoader());

  @BeforeAll
  static void readTheCheckout() throws IOException {
    Files.walkFileTree(
        CHECKOUT,
        new SimpleFileVisitor<>() {
          @Override
          public FileVisitResult preVisitDirectory(Path directory, BasicFileAttributes attributes) {
            String name = directory.getFileName().toString();
            boolean isSource = !name.equals("target") && !name.startsWith(".");
            return isSource || directory.equals(CHECKOUT)
                ? FileVisitResult.CONTINUE
                : FileVisitResult.SKIP_SUBTREE;
          }

          @Override
          public FileVisitResult visitFile(Path file, BasicFileAttributes attributes)
              throws IOException {
            if (attributes.isRegularFile() && !file.endsWith("UnknownSettingsTest.java")) {
              FILES.put(file.toString(), Files.readString(file, StandardCharsets.ISO_8859_1));
            }
            return FileVisitResult.CONTINUE;
          }
        });
  }

  @Test
  void everySettingThatATextNamesExists() {
    assertThat(FILES.values().stream().flatMap(SettingNamesTest::names))
        .contains("mesh.client.ask-timeout", "mesh.control-plane-nodes");
    assertThat(FILES.keySet().stream().flatMap(this::unknownNames)).isEmpty();
  }

  @Test
  void everySettingInAConfigurationFileOrAHoconBlockExists() {
    assertThat(FILES.keySet().stream().flatMap(this::unknownAssignments)).isEmpty();
  }

  private Stream<String> unknownNames(String file) {
    return names(FILES.get(file))
        .filter(name -> !settings.isDefined(name) && !NOT_SETTINGS.contains(name))
        .map(name -> file + ": " + name);
  }

  private static Stream<String> names(String text) {
    return NAME.matcher(text).results().map(MatchResult::group);
  }

  private Stream<String> unknownAssignments(String file) {
    return configurations(file)
        .map(config -> config.resolve(ConfigResolveOptions.defaults().setAllowUnresolved(true)))
        .flatMap(config -> config.withOnlyPath("mesh").entrySet().stream())
        .filter(setting -> !settings.isDefined(setting.getKey()))
        .map(setting -> file + ": " + setting.getKey());
  }

  private static Stream<Config> configurations(String file) {
    if (file.endsWith(".conf")) {
      return Stream.of(ConfigFactory.parseString(FILES.get(file)));
    }
    return file.endsWith(".md")
        ? HOCON_BLOCK
            .matcher(FILES.get(file))
            .results()
            .map(block -> ConfigFactory.parseString(block.group(1)))
        : Stream.empty();
  }
}
