package io.rankmesh;

import static io.rankmesh.testing.Waiting.get;

import akka.Done;
import akka.NotUsed;
import akka.stream.javadsl.Sink;
import akka.stream.javadsl.Source;
import io.rankmesh.Store.Chunk;
import io.rankmesh.Store.Message;
import io.rankmesh.Store.Put;
import io.rankmesh.topology.ValueMesh;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** The example of the guide about large messages, outcomes and streams. */
final class DataExample {
  private DataExample() {}

  static List<ValueMesh<Integer>> run(Mesh mesh, ActorMesh<Message> stores, byte[] data) {
    stores.deliver(new Chunk(0, data)).join(); // the same message to every member
    stores.deliverEach(rank -> new Chunk(rank, data)).join(); // one message per rank

    Source<Chunk, NotUsed> chunks = Source.range(1, 3).map(number -> new Chunk(number, data));
    CompletionStage<Done> delivered = chunks.runWith(stores.sink(), mesh.system());
    get(delivered);

    CompletionStage<List<ValueMesh<Integer>>> replies =
        chunks.via(stores.flow(8, Integer.class, Put::new)).runWith(Sink.seq(), mesh.system());
    return get(replies);
  }
}
