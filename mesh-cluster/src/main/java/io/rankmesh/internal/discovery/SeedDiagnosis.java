package io.rankmesh.internal.discovery;

import akka.actor.ActorRef;
import akka.actor.Address;
import akka.actor.AddressFromURIString;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Adapter;
import akka.remote.artery.tcp.ConfigSSLEngineProvider;
import com.typesafe.config.Config;
import io.rankmesh.internal.concurrent.Background;
import io.rankmesh.internal.concurrent.Futures;
import io.rankmesh.internal.settings.Addresses;
import io.rankmesh.internal.settings.MeshProps;
import java.io.EOFException;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.Proxy;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.nio.file.FileSystemException;
import java.security.GeneralSecurityException;
import java.security.cert.CertPathBuilderException;
import java.security.cert.CertPathValidatorException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;

/**
 * Finds out why nodes do not respond. Akka itself ignores connections that fail and messages to any
 * address but its own, so it can't report these mistakes.
 */
public final class SeedDiagnosis {
  /**
   * How long to wait for a connection, its rejection and a reply. A node that accepts a connection
   * stays silent.
   */
  private static final Duration TIMEOUT = Duration.ofSeconds(1);

  /** The timeout of a TLS handshake. The first one in a JVM is slow. */
  private static final Duration HANDSHAKE_TIMEOUT = Duration.ofSeconds(5);

  /** The start of each connection between Akka's nodes: a magic word, and the control stream. */
  private static final byte[] GREETING = {'A', 'K', 'K', 'A', 1};

  private static final String UDP = "aeron-udp";

  private static final String REFUSED =
      "which refuses the certificate of this program; use the same keys with --tls";

  private static final String CLOSED =
      "which does not use TLS, or refuses the keys of this program; use the same keys everywhere,"
          + " or --insecure for a mesh without TLS";
  private static final String KEYS_IN_FILES = ConfigSSLEngineProvider.class.getName();

  private final ActorSystem<?> system;
  private final Config artery;
  private final Executor blocking;

  private SeedDiagnosis(ActorSystem<?> system) {
    this.system = system;
    this.artery = system.settings().config().getConfig("akka.remote.artery");
    this.blocking = MeshProps.blockingExecutor(system);
  }

  /**
   * Returns why these nodes do not respond, with the remedy: {@code akka://mesh@10.0.0.1:25520,
   * where nothing listens yet; ...}. Empty if one of them responds. Takes about 9 seconds at most.
   *
   * @param seeds addresses of nodes
   */
  public static CompletableFuture<Optional<String>> of(ActorSystem<?> system, List<String> seeds) {
    return of(system, seeds, false);
  }

  /**
   * Returns why these nodes do not respond, with the remedy. The result is empty if any node
   * responds or, with {@code needsAll}, only if all do.
   */
  static CompletableFuture<Optional<String>> of(
      ActorSystem<?> system, List<String> seeds, boolean needsAll) {
    SeedDiagnosis diagnosis = new SeedDiagnosis(system);
    Map<String, CompletableFuture<Optional<String>>> reasons = new LinkedHashMap<>();
    seeds.forEach(seed -> reasons.put(seed, diagnosis.reason(AddressFromURIString.parse(seed))));
    return CompletableFuture.allOf(reasons.values().toArray(CompletableFuture<?>[]::new))
        .thenApply(all -> text(reasons, needsAll));
  }

  /**
   * Returns why a connection to a node fails, such as {@code whose certificate has expired; ...}.
   * Empty if the node may only be slow. Blocks.
   */
  public static Optional<String> ofConnection(ActorSystem<?> system, Address node) {
    return new SeedDiagnosis(system).connectionProblem(node);
  }

  /**
   * Describes why the seeds do not respond, listing those with the same reason together. All
   * futures in {@code reasons} must have completed.
   */
  private static Optional<String> text(
      Map<String, CompletableFuture<Optional<String>>> reasons, boolean needsAll) {
    Map<String, String> seeds = new LinkedHashMap<>();
    for (var seed : reasons.entrySet()) {
      Optional<String> reason = seed.getValue().join();
      if (reason.isEmpty() && !needsAll) {
        return Optional.empty();
      }
      reason.ifPresent(why -> seeds.merge(why, seed.getKey(), (a, b) -> a + " or " + b));
    }
    return seeds.keySet().stream()
        .map(why -> seeds.get(why) + ", " + why)
        .reduce((a, b) -> a + "; or " + b);
  }

  /**
   * Returns why a seed does not respond. Tries a plain connection first, because Akka would keep
   * retrying a dead address.
   */
  private CompletableFuture<Optional<String>> reason(Address seed) {
    return CompletableFuture.supplyAsync(() -> connectionProblem(seed), blocking)
        .thenCompose(problem ->
            problem.isPresent()
                ? CompletableFuture.completedFuture(problem)
                : addressProblem(seed));
  }

  private CompletableFuture<Optional<String>> addressProblem(Address seed) {
    List<String> spellings = Addresses.spellings(List.of(seed.toString()));
    return firstToRespond(spellings.stream().map(AddressFromURIString::parse).toList())
        .exceptionallyCompose(noResponse ->
            CompletableFuture.supplyAsync(() -> addresses(seed), blocking)
                .thenCompose(this::firstToRespond))
        .thenApply(found ->
            Addresses.names(seed.toString(), found.toString())
                ? Optional.<String>empty()
                : Optional.of("whose node has a different address; use " + found))
        .exceptionally(noResponse ->
            Optional.of(
                "which does not respond; a seed must be the address that its node prints at its"
                    + " start, and the node must be able to connect to "
                    + system.address()
                    + ". If both are true, the node may only be busy"));
  }

  /** Returns why this program can't exchange messages with a node; empty if it may be able to. */
  private Optional<String> connectionProblem(Address seed) {
    String host = seed.getHost().orElseThrow();
    String transport = artery.getString("transport");
    try (Socket socket = new Socket(Proxy.NO_PROXY)) {
      InetAddress ip = InetAddress.getByName(host);
      if (transport.equals(UDP)) {
        return Optional.empty();
      }
      int port = seed.getPort().orElseThrow();
      socket.connect(new InetSocketAddress(ip, port), Math.toIntExact(TIMEOUT.toMillis()));
      Config own = system.settings().config();
      if (!isOfThisMachine(ip)
          && (Addresses.listensOnLoopback(own)
              || Addresses.isOfEveryMachine(artery.getString("canonical.hostname")))) {
        return Optional.of(
            "which can't reach this program at %s, a loopback address here; give the IP address of this machine with --bind"
                .formatted(artery.getString("canonical.hostname")));
      }
      return transport.equals("tls-tcp") ? greetWithTls(socket, host, port) : greet(socket);
    } catch (UnknownHostException e) {
      return Optional.of("but the host name " + host + " is unknown on this machine");
    } catch (ConnectException e) {
      return Optional.of(
          "where nothing listens yet; start `mesh system` there, or correct the address");
    } catch (IOException e) {
      return Optional.of(
          "which can't be reached (%s); check the address and the firewall"
              .formatted(e.getMessage()));
    }
  }

  private static boolean isOfThisMachine(InetAddress ip) throws IOException {
    return ip.isLoopbackAddress()
        || ip.isAnyLocalAddress()
        || NetworkInterface.getByInetAddress(ip) != null;
  }

  private static Optional<String> greet(Socket socket) {
    return isAccepted(socket)
        ? Optional.empty()
        : Optional.of(
            "which accepts only connections with TLS, or is not a mesh node; omit --insecure, or give the"
                + " ActorSystem of an application the settings of TlsKeys");
  }

  /** Connects with the keys and settings of Akka's own connections. */
  private Optional<String> greetWithTls(Socket socket, String host, int port) throws IOException {
    if (!artery.getString("ssl.ssl-engine-provider").equals(KEYS_IN_FILES)) {
      return Optional.empty();
    }
    ConfigSSLEngineProvider tls = new ConfigSSLEngineProvider(Adapter.toClassic(system));
    try {
      SSLContext context = SSLContext.getInstance(tls.SSLProtocol());
      context.init(tls.keyManagers(), tls.trustManagers(), tls.createSecureRandom());
      SSLSocket encrypted =
          (SSLSocket) context.getSocketFactory().createSocket(socket, host, port, true);
      if (tls.HostnameVerification()) {
        SSLParameters parameters = encrypted.getSSLParameters();
        parameters.setEndpointIdentificationAlgorithm("HTTPS");
        encrypted.setSSLParameters(parameters);
      }
      encrypted.setSoTimeout(Math.toIntExact(HANDSHAKE_TIMEOUT.toMillis()));
      encrypted.startHandshake();
      return isAccepted(encrypted)
          ? Optional.empty()
          : Optional.of(REFUSED + ", unless it is just restarting");
    } catch (SSLException e) {
      return Optional.of(tlsProblem(e));
    } catch (SocketException e) {
      return Optional.of(CLOSED);
    } catch (SocketTimeoutException e) {
      return Optional.empty(); // addressProblem diagnoses a silent node
    } catch (FileSystemException e) {
      return Optional.of(
          "but the keys of this program can't be read (%s); restore them".formatted(e));
    } catch (GeneralSecurityException e) {
      return Optional.empty(); // then Akka can't use the keys either, and has reported that
    }
  }

  /** Returns whether the other side keeps the connection. */
  private static boolean isAccepted(Socket socket) {
    try {
      socket.setSoTimeout(Math.toIntExact(TIMEOUT.toMillis()));
      socket.getOutputStream().write(GREETING);
      socket.getInputStream().read();
      return false;
    } catch (SocketTimeoutException accepted) {
      return true;
    } catch (IOException rejected) {
      return false;
    }
  }

  private String tlsProblem(Throwable failure) {
    List<Throwable> causes =
        Stream.iterate(failure, Objects::nonNull, Throwable::getCause).toList();
    if (causes.stream().anyMatch(CertificateExpiredException.class::isInstance)) {
      return "whose certificate has expired; renew it";
    }
    if (causes.stream().anyMatch(CertificateNotYetValidException.class::isInstance)) {
      return "whose certificate is not valid yet; check the clock of this machine";
    }
    if (causes.stream().anyMatch(CertPathValidatorException.class::isInstance)
        || causes.stream().anyMatch(CertPathBuilderException.class::isInstance)) {
      return "whose keys differ from "
          + artery.getString("ssl.config-ssl-engine.key-store")
          + "; if the mesh is yours, copy its directory of keys to this machine or select it with"
          + " --tls, and try again";
    }
    if (causes.stream().anyMatch(e -> e instanceof EOFException || e instanceof SocketException)) {
      return CLOSED;
    }
    String message = String.valueOf(causes.getLast().getMessage());
    return message.contains("Received fatal alert")
        ? REFUSED
        : "but the TLS connection failed: " + message;
  }

  /**
   * Returns other addresses that the node may have, if they accept connections. Akka would spend 20
   * s trying to connect to each of the others.
   */
  private List<Address> addresses(Address seed) {
    String host = seed.getHost().orElseThrow();
    Stream<String> hosts = Stream.of(host);
    try {
      InetAddress ip = InetAddress.getByName(host);
      hosts = Stream.of(host, ip.getHostAddress(), ip.getCanonicalHostName());
      if (isOfThisMachine(ip)) {
        InetAddress own = InetAddress.getLocalHost();
        hosts =
            Stream.concat(
                hosts,
                Stream.of("127.0.0.1", "localhost", own.getHostName(), own.getHostAddress()));
      }
    } catch (IOException e) {
      // Only the names found so far are tried.
    }
    int port = seed.getPort().orElseThrow();
    return hosts
        .map(Addresses::host)
        .distinct()
        .filter(name -> isOpen(name, port))
        .flatMap(name ->
            Stream.of(seed.system(), Addresses.SYSTEM_NAME)
                .distinct()
                .map(cluster -> new Address("akka", cluster, name, port)))
        .filter(address -> !address.equals(seed))
        .toList();
  }

  private boolean isOpen(String host, int port) {
    if (artery.getString("transport").equals(UDP)) {
      return true;
    }
    try (Socket socket = new Socket(Proxy.NO_PROXY)) {
      socket.connect(new InetSocketAddress(host, port), Math.toIntExact(TIMEOUT.toMillis()));
      return true;
    } catch (IOException e) {
      return false;
    }
  }

  /** Completes with the first address at which a node responds. Fails if none does. */
  private CompletableFuture<Address> firstToRespond(List<Address> nodes) {
    return firstToRespond(system, nodes.stream().map(node -> node + "/system").toList(), TIMEOUT)
        .thenApply(actor -> actor.path().address())
        .thenApply(found -> found.hasGlobalScope() ? found : system.address());
  }

  /** Completes with the first actor that responds at one of these paths. Fails if none does. */
  public static CompletableFuture<ActorRef> firstToRespond(
      ActorSystem<?> system, List<String> paths, Duration timeout) {
    CompletableFuture<ActorRef> first = new CompletableFuture<>();
    Futures.always(
        CompletableFuture.allOf(
            paths.stream()
                .map(path -> system.classicSystem().actorSelection(path).resolveOne(timeout))
                .map(found -> Background.fromAkka(found).thenAccept(first::complete))
                .toArray(CompletableFuture<?>[]::new)),
        () -> first.completeExceptionally(new NoSuchElementException("no node responds")));
    return first;
  }
}
