package io.rankmesh;

import static io.rankmesh.testing.Waiting.get;

import akka.Done;
import akka.NotUsed;
import akka.stream.javadsl.Flow;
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
    stores.at(1).deliver(new Chunk(1, data)).join(); // to one rank

    Source<Chunk, NotUsed> chunks = Source.range(1, 3).map(number -> new Chunk(number, data));
    CompletionStage<Done> delivered = chunks.runWith(stores.sink(), mesh.system());
    get(delivered);

    Flow<Chunk, ValueMesh<Integer>, NotUsed> put =
        stores.flow(8, chunk -> stores.ask(Integer.class, replyTo -> new Put(chunk, replyTo)));
    CompletionStage<List<ValueMesh<Integer>>> replies =
        chunks.via(put).runWith(Sink.seq(), mesh.system());
    return get(replies);
  }
}
