package io.rankmesh.internal.settings;

import akka.actor.typed.ActorSystem;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigList;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigResolveOptions;
import com.typesafe.config.ConfigUtil;
import com.typesafe.config.ConfigValue;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds {@code mesh.*} settings that no {@code reference.conf} defines. Such a setting, usually a
 * typo, would otherwise be ignored silently.
 */
public final class UnknownSettings {
  private static final Logger LOG = LoggerFactory.getLogger(UnknownSettings.class);

  private static final String ROOT = "mesh";

  private final Config reference;

  /** Reads the {@code reference.conf} files of a class loader, without system properties. */
  public UnknownSettings(ClassLoader loader) {
    this.reference =
        ConfigFactory.defaultReferenceUnresolved(loader)
            .resolve(ConfigResolveOptions.defaults().setAllowUnresolved(true))
            .withOnlyPath(ROOT);
  }

  /**
   * Logs a warning for each unknown setting. It is not an error, because nodes of different
   * versions may share a configuration file during an upgrade.
   */
  public static void warn(ActorSystem<?> system) {
    new UnknownSettings(system.dynamicAccess().classLoader())
        .in(system.settings().config())
        .forEach(LOG::warn);
  }

  /** Returns a message for each unknown setting, with the place where it was set. */
  public List<String> in(Config config) {
    return config.withOnlyPath(ROOT).entrySet().stream()
        .filter(setting -> !isDefined(setting.getKey()) && !isForeign(setting.getKey()))
        .map(setting -> message(setting.getKey(), setting.getValue()))
        .sorted()
        .toList();
  }

  /** Returns whether the path is a setting or a section, or lies in a section with free keys. */
  public boolean isDefined(String path) {
    ConfigValue value = reference.root();
    for (String key : ConfigUtil.splitPath(path)) {
      if (!(value instanceof ConfigObject section)) {
        return value instanceof ConfigList && key.matches("\\d+"); // as in -Dmesh.client.code.0=x
      }
      if (!section.containsKey(key)) {
        return hasFreeKeys(section);
      }
      value = section.get(key);
    }
    return true;
  }

  /** Returns whether a section accepts any key: an empty one, such as labels, or a dispatcher. */
  private static boolean hasFreeKeys(ConfigObject section) {
    return section.isEmpty() || section.containsKey("executor");
  }

  /**
   * Returns whether an unknown path may be valid elsewhere: in a module that is not on the class
   * path, or as a launcher's system property such as {@code mesh.log}.
   */
  private boolean isForeign(String path) {
    List<String> keys = ConfigUtil.splitPath(path);
    return keys.size() > 2
        ? !reference.hasPath(ConfigUtil.joinPath(keys.subList(0, 2)))
        : System.getProperty(path) != null;
  }

  private String message(String path, ConfigValue value) {
    List<String> similar =
        reference.entrySet().stream()
            .map(Map.Entry::getKey)
            .filter(known -> lastKey(known).equals(lastKey(path)))
            .sorted()
            .toList();
    return "%s (%s) is not a setting and has no effect; %s"
        .formatted(
            path,
            value.origin().description(),
            similar.isEmpty()
                ? "see reference.conf for the settings"
                : "did you mean " + String.join(" or ", similar) + "?");
  }

  private static String lastKey(String path) {
    return path.substring(path.lastIndexOf('.') + 1);
  }
}
