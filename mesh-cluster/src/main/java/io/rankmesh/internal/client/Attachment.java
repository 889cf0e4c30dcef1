package io.rankmesh.internal.client;

import akka.actor.typed.ActorSystem;
import io.rankmesh.MeshException;
import io.rankmesh.internal.concurrent.Futures;
import io.rankmesh.internal.discovery.AddressSource;
import io.rankmesh.internal.discovery.SeedDiagnosis;
import io.rankmesh.internal.link.Links;
import io.rankmesh.internal.membership.MeshVersion;
import io.rankmesh.internal.settings.Addresses;
import io.rankmesh.internal.settings.UnknownSettings;
import io.rankmesh.internal.settings.UnsupportedSettings;
import io.rankmesh.internal.time.AwakeClock;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Connects an application outside the cluster to the mesh. */
public final class Attachment {
  private Attachment() {}

  /**
   * Finds the control plane. All contacts are tried concurrently, and the first one through which
   * the control plane replies is used. Fails with {@link MeshException} if no contact replies in
   * time, and immediately if a contact uses a different protocol version.
   *
   * @param contacts addresses of nodes
   * @param source where the contacts were looked up
   */
  public static CompletableFuture<ControlPlaneClient> start(
      ActorSystem<?> system,
      List<String> contacts,
      Optional<AddressSource> source,
      Duration timeout) {
    UnknownSettings.warn(system);
    Links.get(system); // receives events and large replies
    CompletableFuture<ControlPlaneClient> result = new CompletableFuture<>();
    AtomicBoolean hasReply = new AtomicBoolean();
    CompletableFuture<?>[] attempts =
        Addresses.spellings(contacts).stream()
            .map(contact ->
                attempt(
                    system,
                    contact,
                    timeout,
                    result,
                    () -> {
                      // Only the first reply creates a client, because a second client's actors
                      // would never stop.
                      if (!hasReply.getAndSet(true) && !result.isDone()) {
                        result.complete(client(system, contact, contacts, source));
                      }
                    }))
            .toArray(CompletableFuture<?>[]::new);
    Futures.attempt(CompletableFuture.allOf(attempts))
        .thenApply(any -> result.isDone())
        .thenCompose(isDone ->
            isDone
                ? CompletableFuture.completedFuture(Optional.<String>empty())
                : SeedDiagnosis.of(system, contacts))
        .exceptionally(terminated -> Optional.empty())
        .thenAccept(reason -> result.completeExceptionally(noMesh(contacts, reason, timeout)));
    return result;
  }

  /**
   * Pings the control plane through one contact, and runs {@code onReply} if it replies. Compares
   * the protocol versions both before the reply, which a mismatch may prevent, and after it,
   * because a starting node has no version yet.
   */
  private static CompletableFuture<?> attempt(
      ActorSystem<?> system,
      String contact,
      Duration timeout,
      CompletableFuture<ControlPlaneClient> result,
      Runnable onReply) {
    Supplier<CompletableFuture<Void>> comparison =
        () ->
            MeshVersion.conflict(system, contact, timeout)
                .thenAccept(conflict ->
                    conflict.ifPresent(
                        why -> result.completeExceptionally(new MeshException(why))));
    var _ = comparison.get(); // fails result if the protocol versions conflict
    return ControlPlaneClient.ping(system, contact, timeout)
        .thenCompose(reply -> comparison.get())
        .thenRun(onReply);
  }

  /** Returns a client that fails over to the other contacts if {@code contact} stops responding. */
  private static ControlPlaneClient client(
      ActorSystem<?> system,
      String contact,
      List<String> contacts,
      Optional<AddressSource> source) {
    List<String> others =
        Addresses.spellings(
            contacts.stream().filter(other -> !Addresses.names(other, contact)).toList());
    List<String> all = Stream.concat(Stream.of(contact), others.stream()).toList();
    return new ControlPlaneClient(system, new ContactPoints(all, source, AwakeClock::instant));
  }

  private static MeshException noMesh(
      List<String> contacts, Optional<String> reason, Duration timeout) {
    return new MeshException(
        "no mesh responds at "
            + reason.orElseGet(() ->
                String.join(" or ", contacts)
                    + ", although a node is running there; it may have no control plane, still be starting, or need"
                    + " more than "
                    + timeout.toMillis()
                    + " ms (mesh.client.attach-timeout)"));
  }

  /**
   * Checks the arguments of an attach request, and returns the full addresses of the contacts.
   *
   * @throws IllegalArgumentException if the ActorSystem cannot be reached from outside or has an
   *     unsupported setting, or a contact is not the address of a node
   */
  public static List<String> check(ActorSystem<?> system, List<String> contacts) {
    if (system.address().hasLocalScope()) {
      throw new IllegalArgumentException(
          "attach: "
              + system.name()
              + " has akka.actor.provider = local and cannot receive replies from a mesh; set it to"
              + " remote, or to cluster");
    }
    UnsupportedSettings.check(system.settings().config());
    if (contacts.isEmpty()) {
      throw new IllegalArgumentException(
          "attach: no contacts given; specify at least one node of the mesh");
    }
    try {
      return contacts.stream().flatMap(list -> Addresses.seeds(list).stream()).toList();
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException("attach: a contact " + e.getMessage(), e);
    }
  }
}
