package io.rankmesh;

import io.rankmesh.ActorMesh.Sender;
import io.rankmesh.internal.ask.LoadBalancer;
import io.rankmesh.internal.client.WorldClient;
import java.lang.ref.Reference;
import java.lang.ref.ReferenceQueue;
import java.lang.ref.WeakReference;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The senders of a {@link World} object, by actor name. A program may use any number of names, so a
 * sender is dropped with its last handle, unless it has state that later handles depend on. The
 * order of casts is no such state, because the node keeps it. Thread-safe.
 */
final class Senders {
  private final WorldClient world;
  private final Map<String, Entry> entries = new HashMap<>(); // guarded by this
  private final ReferenceQueue<Sender> dropped = new ReferenceQueue<>();
  private final Set<Sender> retained = ConcurrentHashMap.newKeySet();

  private final class Entry extends WeakReference<Sender> {
    private final String name;
    private final LoadBalancer balancer;

    Entry(String name, Sender sender, LoadBalancer balancer) {
      super(sender, dropped);
      this.name = name;
      this.balancer = balancer;
    }
  }

  Senders(WorldClient world) {
    this.world = world;
  }

  synchronized Sender of(String name) {
    removeDropped();
    Sender known = entries.containsKey(name) ? entries.get(name).get() : null;
    return known != null ? known : create(name);
  }

  private Sender create(String name) {
    LoadBalancer balancer = LoadBalancer.start(world, name);
    Sender sender = new Sender(world, balancer, retained::add);
    Entry replaced = entries.put(name, new Entry(name, sender, balancer));
    if (replaced != null) {
      replaced.balancer.stop();
    }
    return sender;
  }

  private void removeDropped() {
    for (Reference<?> next = dropped.poll(); next != null; next = dropped.poll()) {
      Entry entry = (Entry) next;
      entries.remove(entry.name, entry);
      entry.balancer.stop();
    }
  }
}
