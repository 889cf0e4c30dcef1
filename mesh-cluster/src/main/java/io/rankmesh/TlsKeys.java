package io.rankmesh;

import static java.util.Objects.requireNonNull;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigUtil;
import io.rankmesh.internal.error.MeshCommands;
import io.rankmesh.internal.error.Throwables;
import io.rankmesh.internal.os.PrivateDirectory;
import io.rankmesh.internal.os.Processes;
import io.rankmesh.internal.os.TemporaryFiles;
import io.rankmesh.internal.shell.JvmOptions;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.charset.Charset;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.KeyStoreException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The keys for Artery's mutual TLS: a directory with one key pair and its self-signed certificate.
 * All nodes of a mesh share them and trust no others, so they are valid for any address. Anyone who
 * can read them can run programs on the hosts.
 *
 * <p>The {@code mesh} command and {@link Mesh#connect} apply them. An application with its own
 * ActorSystem uses {@link #settings}:
 *
 * <pre>{@code
 * Config config = TlsKeys.ofUser().settings().withFallback(ConfigFactory.load());
 * }</pre>
 *
 * <p>The static methods block. They throw an {@link IllegalArgumentException} that states the
 * remedy if the keys are missing, damaged, from a newer version or accessible to other users.
 */
public final class TlsKeys {
  private static final String FILE = "mesh.p12";
  private static final String ALIAS = "mesh";

  /**
   * The version of the keys' format. It is in the subject of the certificate, so that it is copied
   * with the keys. Keys without it have version 1.
   */
  private static final int VERSION = 1;

  private static final Pattern VERSION_IN_SUBJECT = Pattern.compile("OU=rankmesh-keys-(\\d{1,9})");

  /**
   * The password of the key store, which the PKCS #12 format requires. It is not a secret: file
   * permissions protect the keys.
   */
  private static final String PASSWORD = "rankmesh";

  /**
   * The options with which keytool generates the keys. The certificate is valid from 1970 for
   * centuries, so neither a wrong clock nor age invalidates it. Key stretching is turned off: with
   * a public password, it would only delay the start of each node.
   */
  private static final String KEYTOOL_OPTIONS =
      "-genkeypair -keyalg EC -groupname secp256r1 -storetype PKCS12"
          + " -dname CN=Rankmesh,OU=rankmesh-keys-"
          + VERSION
          + " -startdate 1970/01/02 -validity 100000 -J-XX:TieredStopAtLevel=1"
          + " -J-Dkeystore.pkcs12.keyPbeIterationCount=1"
          + " -J-Dkeystore.pkcs12.certPbeIterationCount=1"
          + " -J-Dkeystore.pkcs12.macIterationCount=1";

  private final Path directory;

  /** The file whose permissions were checked, without symbolic links. */
  private final Path file;

  private TlsKeys(Path directory, Path file) {
    this.directory = directory;
    this.file = file;
  }

  /**
   * Returns the keys of this user, creating them on first use. They are in {@code rankmesh/keys}
   * under {@code $XDG_STATE_HOME} or {@code ~/.local/state}. If that directory cannot be created,
   * they are in {@code rankmesh-keys-USER} in the temporary directory.
   */
  public static TlsKeys ofUser() {
    return ofUser(System.getenv(), TemporaryFiles.directory());
  }

  static TlsKeys ofUser(Map<String, String> environment, Path temporary) {
    Path state = Path.of(environment.getOrDefault("XDG_STATE_HOME", ""));
    String home = environment.getOrDefault("HOME", System.getProperty("user.home"));
    Path directory =
        (state.isAbsolute() ? state : Path.of(home, ".local", "state")).resolve("rankmesh/keys");
    return create(
        directory.isAbsolute() && ensureExists(directory)
            ? directory
            : temporary.resolve("rankmesh-keys-" + PrivateDirectory.user()));
  }

  private static boolean ensureExists(Path directory) {
    try {
      if (!Files.exists(directory)) {
        PrivateDirectory.create(directory);
      }
      return true;
    } catch (IOException e) {
      return false;
    }
  }

  /** Returns new keys that are deleted when this JVM exits. */
  public static TlsKeys temporary() {
    Path directory = TemporaryFiles.directory().resolve("rankmesh-" + UUID.randomUUID());
    directory.toFile().deleteOnExit();
    directory.resolve(FILE).toFile().deleteOnExit();
    return create(directory);
  }

  /**
   * Returns the keys in a directory, and creates them if it is empty or does not exist. Concurrent
   * callers get the same keys, even on different machines with a shared file system.
   */
  public static TlsKeys create(Path directory) {
    Path file = directory.toAbsolutePath().resolve(FILE);
    try {
      if (Files.notExists(file) || !Files.isDirectory(directory)) {
        requireNoOtherFiles(directory);
        PrivateDirectory.create(directory);
        generate(file);
      }
    } catch (IOException e) {
      throw new IllegalArgumentException(
          "keys %s: can't be created: %s; create keys elsewhere with `mesh tls new DIR`, and use --tls DIR"
              .formatted(directory, Throwables.message(e)),
          e);
    }
    return in(directory);
  }

  private static void requireNoOtherFiles(Path directory) throws IOException {
    if (Files.exists(directory)
        && PrivateDirectory.list(directory, "[!.]*").stream()
            .anyMatch(file -> !file.endsWith(FILE))) {
      throw new IOException("the directory contains other files");
    }
  }

  /**
   * Generates the key store, unless another process creates it first. A hard link publishes the
   * complete file and, unlike a rename, never replaces an existing file.
   */
  private static void generate(Path file) throws IOException {
    Path part = file.resolveSibling("." + UUID.randomUUID() + ".part");
    try {
      keytool(part);
      PrivateDirectory.restrict(part);
      try (FileChannel written = FileChannel.open(part, StandardOpenOption.WRITE)) {
        written.force(true);
      }
      Files.createLink(file, part);
    } catch (FileAlreadyExistsException e) {
      // Another process won the race; use its keys.
    } finally {
      Files.deleteIfExists(part);
    }
  }

  private static void keytool(Path file) throws IOException {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "keytool").toString());
    command.addAll(List.of(KEYTOOL_OPTIONS.split(" ")));
    command.addAll(List.of("-alias", ALIAS, "-storepass", PASSWORD, "-keystore", file.toString()));
    ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
    builder.environment().putAll(JvmOptions.withoutAgents(System.getenv()));
    Process keytool = Processes.start(builder);
    keytool.getOutputStream().close();
    String output = new String(keytool.getInputStream().readAllBytes(), Charset.defaultCharset());
    if (Processes.await(keytool) != 0) {
      throw new IOException("keytool failed: " + output.strip());
    }
  }

  /**
   * Returns the existing keys in a directory. Only this user may have access to it, unless root
   * owns the keys and shares them with a group, as with a Kubernetes secret.
   */
  public static TlsKeys in(Path directory) {
    Path file = directory.resolve(FILE);
    if (Files.notExists(file)) {
      throw new IllegalArgumentException(
          "keys %s: %s is missing; copy the keys of the mesh there, or create new ones with `%s`"
              .formatted(directory, FILE, MeshCommands.DEFAULTS.line("tls new", directory)));
    }
    try {
      Path real = file.toRealPath();
      Path parent = requireNonNull(real.getParent());
      if (!PrivateDirectory.isPrivate(parent) && !PrivateDirectory.isSharedByRoot(real)) {
        Path exposed = parent.startsWith(directory.toRealPath()) ? directory : parent;
        throw new IllegalArgumentException(
            ("keys %s: the directory is owned by or accessible to other users; if the keys are yours"
                    + " and still secret, run `chown -R %s %s && chmod -R go= %3$s`")
                .formatted(directory, PrivateDirectory.user(), exposed));
      }
      KeyStore keys = KeyStore.getInstance(real.toFile(), PASSWORD.toCharArray());
      requireNotNewer(directory, keys);
      if (!keys.isKeyEntry(ALIAS)) {
        throw new IOException(FILE + " has no private key");
      }
      return new TlsKeys(directory.toAbsolutePath(), real);
    } catch (IOException | GeneralSecurityException e) {
      throw new IllegalArgumentException(
          "keys %s: can't be read: %s; use an intact copy that belongs to user %s"
              .formatted(directory, Throwables.message(e), PrivateDirectory.user()),
          e);
    }
  }

  private static void requireNotNewer(Path directory, KeyStore keys) throws KeyStoreException {
    for (String alias : Collections.list(keys.aliases())) {
      if (keys.getCertificate(alias) instanceof X509Certificate certificate) {
        Matcher version =
            VERSION_IN_SUBJECT.matcher(certificate.getSubjectX500Principal().getName());
        if (version.find() && Integer.parseInt(version.group(1)) > VERSION) {
          throw new IllegalArgumentException(
              ("keys %s: they are from a newer version of Rankmesh: they have format %s, and this"
                      + " version reads up to %s; use the version that created them, or a later one")
                  .formatted(directory, version.group(1), VERSION));
        }
      }
    }
  }

  /**
   * Returns the absolute path of the directory. Symbolic links are not resolved, because their
   * targets may be temporary, as in a Kubernetes secret.
   */
  public Path directory() {
    return directory;
  }

  /** Returns Akka's settings for a node with these keys. They contain no secret. */
  public Config settings() {
    return ConfigFactory.parseString(
        """
        akka.remote.artery {
          transport = tls-tcp
          ssl.ssl-engine-provider = akka.remote.artery.tcp.ConfigSSLEngineProvider
          ssl.config-ssl-engine {
            key-store = %1$s
            trust-store = %1$s
            key-store-password = %2$s
            key-password = %2$s
            trust-store-password = %2$s
            protocol = "TLSv1.3"
            enabled-algorithms = [TLS_AES_256_GCM_SHA384]
            require-mutual-authentication = on
            hostname-verification = off
          }
        }
        """
            .formatted(ConfigUtil.quoteString(file.toString()), PASSWORD));
  }
}
