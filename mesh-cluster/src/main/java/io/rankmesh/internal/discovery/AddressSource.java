package io.rankmesh.internal.discovery;

import akka.actor.typed.ActorSystem;
import akka.discovery.Discovery;
import akka.discovery.Lookup;
import akka.discovery.ServiceDiscovery.Resolved;
import akka.discovery.ServiceDiscovery.ResolvedTarget;
import io.rankmesh.MeshException;
import io.rankmesh.internal.concurrent.Background;
import io.rankmesh.internal.error.Throwables;
import io.rankmesh.internal.settings.Addresses;
import java.nio.file.NoSuchFileException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Lists the addresses of the control plane nodes with Akka Discovery: {@code dns:NAME}, {@code
 * config:NAME} or {@code kubernetes:SELECTOR}. A {@code :PORT} at the end applies to addresses that
 * are listed without a port.
 */
public final class AddressSource {

  private static final Duration TIMEOUT = Duration.ofSeconds(5);
  private static final int LAST_PORT = 65_535;

  private static final Pattern FORM =
      Pattern.compile("(?i)(dns|config|kubernetes):\\s*([^:\\s][^:]*?)\\.?(?::([1-9]\\d{0,4}))?");

  private final String text;
  private final Method method;
  private final Lookup lookup;
  private final int port;

  /** The methods of Akka Discovery, and what to do if they find nothing. */
  private enum Method {
    DNS("akka-dns", "the name is unknown, or has no A, AAAA or SRV records"),
    CONFIG(
        "config",
        "correct the name, or add akka.discovery.config.services.%s.endpoints = [{host = ..}, ..] to"
            + " the settings (--config)"),
    KUBERNETES("kubernetes-api", "no running pod of the namespace has these labels");

    private final String name;
    private final String whyNone;

    Method(String name, String whyNone) {
      this.name = name;
      this.whyNone = whyNone;
    }
  }

  private AddressSource(String text, Method method, Lookup lookup, int port) {
    this.text = text;
    this.method = method;
    this.lookup = lookup;
    this.port = port;
  }

  /**
   * Returns the source with this name.
   *
   * @throws IllegalArgumentException if the text has another form, or if Akka Discovery is missing
   */
  public static AddressSource parse(String text) {
    Matcher form = FORM.matcher(text.strip());
    boolean hasPort = form.matches() && form.group(3) != null;
    int port = hasPort ? Integer.parseInt(form.group(3)) : Addresses.DEFAULT_PORT;
    if (!form.matches() || port > LAST_PORT) {
      throw new IllegalArgumentException(
          "discovery must be dns:NAME, config:NAME or kubernetes:SELECTOR, with :PORT at the end if"
              + " it is not 25520, was "
              + text);
    }
    Method method = Method.valueOf(form.group(1).toUpperCase(Locale.ROOT));
    String name = form.group(2);
    try {
      Lookup lookup =
          method == Method.DNS && Lookup.isValidSrv(name)
              ? Lookup.parseSrv(name)
              : Lookup.create(name);
      return new AddressSource(text.strip(), method, lookup, port);
    } catch (NoClassDefFoundError e) {
      throw new IllegalArgumentException(text + " needs akka-discovery; add that dependency", e);
    }
  }

  /**
   * Returns the current addresses, {@code akka://mesh@10.0.0.1:25520}, at least one, sorted. Fails
   * with {@link MeshException} if there are none or they can't be found; the message has the
   * reason.
   */
  public CompletableFuture<List<String>> addresses(ActorSystem<?> system) {
    CompletableFuture<Resolved> resolved;
    try {
      resolved =
          Background.fromAkka(
              Discovery.get(system).loadServiceDiscovery(method.name).lookup(lookup, TIMEOUT));
    } catch (RuntimeException e) { // the method is not on the class path, or can't start
      resolved = CompletableFuture.failedFuture(e);
    }
    return resolved.handle((found, failure) -> {
      if (failure != null) {
        throw new MeshException(this + " can't be looked up: " + reason(failure));
      }
      List<String> addresses =
          found.getAddresses().stream().map(this::address).distinct().sorted().toList();
      if (addresses.isEmpty()) {
        throw new MeshException(
            this + " lists no addresses: " + method.whyNone.formatted(lookup.serviceName()));
      }
      return addresses;
    });
  }

  /** Returns why a lookup has failed. */
  static String reason(Throwable failure) {
    Throwable cause = Throwables.unwrap(failure);
    if (cause instanceof NoSuchFileException) {
      return "there is no file "
          + cause.getMessage()
          + "; run in a pod with automountServiceAccountToken: true";
    }
    return cause.getMessage() == null ? cause.toString() : cause.getMessage();
  }

  private String address(ResolvedTarget target) {
    String host = target.host().replaceFirst("\\.$", "");
    return "akka://%s@%s:%s"
        .formatted(Addresses.SYSTEM_NAME, Addresses.host(host), target.getPort().orElse(port));
  }

  /** Returns the text that {@link #parse} accepts. */
  @Override
  public String toString() {
    return text;
  }
}
