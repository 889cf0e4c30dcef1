package io.rankmesh.it;

import static java.util.stream.Collectors.partitioningBy;
import static java.util.stream.Collectors.toMap;
import static org.assertj.core.api.Assertions.assertThat;

import akka.serialization.jackson.JacksonObjectMapperProvider;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigUtil;
import io.rankmesh.internal.launch.AutoStart;
import java.io.IOException;
import java.net.URL;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Enumeration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Compares the default configuration of an application with and without the mesh's jars. */
class ReferenceConfigTest {
  private static final String REFERENCE = "reference.conf";
  private static final String EXTENSIONS = "akka.actor.typed.library-extensions";
  private static final String OF_MESH = ".*/mesh-[^/]+(\\.jar!|/target/classes)/[^/]+";

  private final Map<Boolean, List<URL>> files =
      getClass()
          .getClassLoader()
          .resources(REFERENCE)
          .collect(partitioningBy(file -> file.getPath().matches(OF_MESH)));
  private final List<URL> ofMesh = files.get(true);
  private final List<URL> ofOthers = files.get(false);

  @Test
  @DisplayName(
      "the mesh's jars change no default of another library, and only append their extension")
  void changeNoDefault() {
    Map<String, Object> without = settings(ofOthers.stream());
    Map<String, Object> with = settings(Stream.concat(ofMesh.stream(), ofOthers.stream()));
    List<Object> extensions = new ArrayList<>((List<?>) without.remove(EXTENSIONS));
    extensions.add(AutoStart.class.getName());

    assertThat(without).containsKey("akka.cluster.roles");
    assertThat(with).containsKey("mesh.protocol").containsAllEntriesOf(without);
    assertThat(extensions).hasSameElementsAs((List<?>) with.get(EXTENSIONS));
  }

  @Test
  @DisplayName(
      "the mesh's jars add settings only under their own names and types, and to two lists")
  void addOnlyTheirOwnNames() {
    assertThat(settings(ofMesh.stream()).keySet())
        .isNotEmpty()
        .filteredOn(path -> ConfigUtil.splitPath(path).stream().noneMatch(this::isOwnName))
        .containsExactly(
            EXTENSIONS, "akka.coordinated-shutdown.phases.before-service-unbind.depends-on");
  }

  @ParameterizedTest
  @ValueSource(strings = {"mesh-cbor", "mesh-values", "mesh-store"})
  @DisplayName("the mesh's bindings inherit no Jackson feature from an application")
  void inheritNoJacksonFeature(String binding) {
    Config application =
        ConfigFactory.parseString(
                "serialization-features.OWN = on, mapper-features.OWN = on, visibility.OWN = ANY")
            .atPath("akka.serialization.jackson");

    assertThat(
            JacksonObjectMapperProvider.configForBinding(binding, ConfigFactory.load(application))
                .entrySet())
        .noneMatch(setting -> setting.getKey().endsWith(".OWN"));
  }

  private boolean isOwnName(String key) {
    return key.equals("mesh") || key.startsWith("mesh-") || key.startsWith("io.rankmesh.");
  }

  /** Earlier files take precedence, as on a class path. */
  private static Map<String, Object> settings(Stream<URL> files) {
    List<URL> visible = files.toList();
    ClassLoader classPath =
        new ClassLoader(ReferenceConfigTest.class.getClassLoader()) {
          @Override
          public Enumeration<URL> getResources(String name) throws IOException {
            return name.equals(REFERENCE)
                ? Collections.enumeration(visible)
                : super.getResources(name);
          }
        };
    return ConfigFactory.parseResources(classPath, REFERENCE).resolve().entrySet().stream()
        .collect(toMap(Map.Entry::getKey, entry -> entry.getValue().unwrapped()));
  }
}
