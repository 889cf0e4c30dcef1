package io.rankmesh.chaos.workload;

import io.rankmesh.ActorMesh;
import io.rankmesh.World;
import io.rankmesh.chaos.fact.Fact;
import io.rankmesh.chaos.fact.FactLog;
import io.rankmesh.chaos.fact.MessageId;
import io.rankmesh.chaos.workload.Recorder.Message;
import io.rankmesh.chaos.workload.Recorder.Note;
import java.util.HashMap;
import java.util.Map;

/** Casts numbered messages to the recorders of worlds, and records their outcomes. */
final class Casting {
  private final String self;
  private final FactLog log = FactLog.ofThisProcess();
  private final Map<String, Flow> flows = new HashMap<>();
  private int orders;

  /** All casts to one incarnation of a world, which keep their order. */
  private static final class Flow {
    final ActorMesh<Message> mesh;
    final String sender;
    long casts;

    Flow(ActorMesh<Message> mesh, String sender) {
      this.mesh = mesh;
      this.sender = sender;
    }
  }

  Casting(String self) {
    this.self = self;
  }

  /** Casts to the current incarnation of this world from now on. */
  synchronized void to(World world) {
    ActorMesh<Message> mesh = world.actors(Recorder.NAME, Message.class);
    mesh.onReturned(back -> log.add(Recorder.returned(back)));
    flows.put(world.id().name(), new Flow(mesh, self + "/" + ++orders));
  }

  /** Casts one message to each recorder of each known world. */
  synchronized void castAll() {
    flows.forEach(this::cast);
  }

  private void cast(String world, Flow flow) {
    long number = ++flow.casts;
    for (int rank = 0; rank < flow.mesh.size(); rank++) {
      String destination = world + "[" + rank + "]";
      log.add(new Fact.Sent(new MessageId(flow.sender, destination, number)));
    }
    flow.mesh.cast(new Note(flow.sender, number));
  }
}
