package io.rankmesh.internal.compute.closure;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigRenderOptions;
import io.rankmesh.compute.Compute;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.regex.Pattern;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;

/**
 * Tells the files of Rankmesh and of its libraries from those of a program. They change with each
 * upgrade of Rankmesh, so they do not identify the program.
 */
public final class MeshFiles {
  /** The file in which a fat jar merges the defaults of all its libraries. */
  static final String DEFAULTS = "reference.conf";

  /**
   * The jars that any version has brought. Never remove one, because existing checkpoints list it.
   * Some packagers put the group in front. The brackets keep the name in the edition for Pekko.
   */
  private static final Pattern JAR =
      Pattern.compile(
          "(.+[.])?(mesh(-(agent|bootstrap|cli|cluster|compute|http|protocol|system|testkit))?(-pekko)?"
              + "|([a]kka|pekko|jackson|jline|logback|micrometer|prometheus-metrics)-.+"
              + "|agrona|asm|asn-one|config|HdrHistogram|jspecify|lz4-java|paranamer|parboiled|picocli"
              + "|reactive-streams|scala-java8-compat|scala-library|slf4j-api|spray-json"
              + "|ssl-config-core|tls-channel|uplot)([-_]\\d.*)?[.]jar");

  /** The packages of these jars, besides those that {@link ClassDigests#isCompared} exempts. */
  private static final Pattern PACKAGES =
      Pattern.compile(
          "(tlschannel|com/(hierynomus/asn1|thoughtworks/paranamer)|org/(jspecify|parboiled2))/");

  /** The files of these jars outside their packages. */
  private static final Pattern OTHER_FILES =
      Pattern.compile(
          "module-info[.]class|google/protobuf/.*[.]proto|rootdoc[.]txt"
              + "|(mesh-(bootstrap|debug|embedded|program)|(akka-http-)?version)[.]conf"
              + "|(library|scala-java8-compat|META-INF/micrometer-.*)[.]properties"
              + "|(META-INF/[^/]*)?(LICENSE|NOTICE)[^/]*"
              + "|META-INF/(INDEX[.]LIST|[^/]*[.]kotlin_module"
              + "|(jline|native-image|proguard|resources/webjars/uplot)/.*"
              + "|services/jakarta[.]servlet[.]ServletContainerInitializer)");

  private static final Pattern DIRECTORY = Pattern.compile("^META-INF/(versions/\\d+|services)/");
  private static final List<String> SECTIONS = List.of("mesh", "akka", "ssl-config");

  private MeshFiles() {}

  /** Returns whether Rankmesh brings a jar with this file name, in any version. */
  public static boolean isJarName(String name) {
    return JAR.matcher(name).matches();
  }

  /** Returns whether Rankmesh brings this jar. One of the user may have a similar name. */
  static boolean isJar(String name, ZipFile jar) {
    return isJarName(name)
        && jar.stream()
            .map(ZipEntry::getName)
            .filter(file -> file.endsWith(".class"))
            .allMatch(MeshFiles::isFile);
  }

  /** Returns whether a jar contains Rankmesh itself, as a fat jar does. */
  static boolean isBundledIn(ZipFile jar) {
    return jar.getEntry(Compute.class.getName().replace('.', '/') + ".class") != null;
  }

  /** Returns whether an entry of a jar comes from Rankmesh or its libraries. */
  static boolean isFile(String entry) {
    String name = DIRECTORY.matcher(entry).replaceFirst("");
    return (entry.contains("/") && !ClassDigests.isCompared(name.replace('/', '.')))
        || PACKAGES.matcher(name).lookingAt()
        || OTHER_FILES.matcher(name).matches()
        || OTHER_FILES.matcher(entry).matches();
  }

  /** Returns the settings in the {@link #DEFAULTS} of a fat jar that belong to the program. */
  static String otherDefaults(ZipFile jar) throws IOException {
    ZipEntry entry = jar.getEntry(DEFAULTS);
    if (entry == null) {
      return "";
    }
    try (InputStream in = jar.getInputStream(entry)) {
      ConfigObject all = ConfigFactory.parseString(new String(in.readAllBytes(), UTF_8)).root();
      for (String section : SECTIONS) {
        all = all.withoutKey(section);
      }
      return all.render(ConfigRenderOptions.concise());
    } catch (ConfigException malformed) {
      return Long.toString(entry.getCrc());
    }
  }
}
