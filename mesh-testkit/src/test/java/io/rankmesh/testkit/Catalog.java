package io.rankmesh.testkit;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Behaviors;
import io.rankmesh.ActorMesh;
import io.rankmesh.Mesh;
import io.rankmesh.actor.MeshSerializable;
import io.rankmesh.actor.SpawnContext;
import io.rankmesh.service.Preparation;
import io.rankmesh.service.ServiceSpec;
import io.rankmesh.topology.Point;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** The prepared service of docs/how-to/build-a-service.md. A list stands for the database's log. */
final class Catalog {
  private Catalog() {}

  record Add(String item, ActorRef<Integer> replyTo) implements MeshSerializable {}

  static ActorMesh<Add> init(ActorSystem<?> system, List<String> log) {
    Preparation<Part> load = Preparation.of(at -> new Part(at, log), Duration.ofMinutes(2));
    return Mesh.get(system)
        .service(ServiceSpec.of("catalog", "part=6", Add.class, load, Catalog::member));
  }

  static Behavior<Add> member(SpawnContext spawn, Part part) {
    part.catchUp(); // reads what the previous member has written since the preparation
    return Behaviors.receiveMessage(add -> {
      add.replyTo().tell(part.store(add.item()));
      return Behaviors.same();
    });
  }

  /** The items of one rank. */
  static final class Part {
    private final Point at;
    private final List<String> log;
    private final Set<String> items = new HashSet<>();
    private int position;

    Part(Point at, List<String> log) {
      this.at = at;
      this.log = log;
      catchUp();
    }

    void catchUp() {
      for (; position < log.size(); position++) {
        if (at.shape().rankOfKey(log.get(position)) == at.rank()) {
          items.add(log.get(position));
        }
      }
    }

    /** Returns the number of items afterwards. */
    int store(String item) {
      log.add(item);
      items.add(item);
      return items.size();
    }
  }
}
