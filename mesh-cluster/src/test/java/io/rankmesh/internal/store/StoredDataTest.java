package io.rankmesh.internal.store;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.serialization.Serialization;
import akka.serialization.SerializationExtension;
import akka.serialization.jackson.JacksonObjectMapperProvider;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.dataformat.cbor.CBORFactory;
import io.rankmesh.internal.protocol.StoredData;
import io.rankmesh.internal.protocol.StoredData.Bucket;
import io.rankmesh.internal.protocol.WorldRecord;
import io.rankmesh.protocol.Epoch;
import io.rankmesh.protocol.host.ClusterNode;
import io.rankmesh.testing.TestKits;
import io.rankmesh.topology.WorldId;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** Serialization of the data that the control-plane nodes store. */
class StoredDataTest {
  private static final int MESH_STORE = 7370621;
  private static final Epoch EPOCH = new Epoch(1_770_000_000_000L);
  private static final ClusterNode NODE = new ClusterNode("akka://mesh@h:1", 1);
  private static final WorldRecord ENDED =
      Records.ended("gone", Instant.parse("2026-02-03T04:05:06Z"));
  private static final WorldRecord ENDING =
      new WorldRecord.SystemEnding(
          Records.VERSION,
          WorldId.SYSTEM,
          new WorldRecord.Ending(Optional.empty(), true, Optional.of(Duration.ofSeconds(5))));

  @AutoClose("shutdownTestKit")
  private static ActorTestKit kit;

  @BeforeAll
  static void start() {
    kit = TestKits.create();
  }

  @Test
  @DisplayName(
      "SY-1, SA-19: each kind of record is unchanged by serialization, small or compressed")
  void everyRecordIsReadAsItWasWritten() {
    verify(bucket(Records.world("train", 2), ENDED, ENDING));
    verify(bucket(Records.world("large", 1000)));
    StoredData.StoreId store = new StoredData.StoreId(-1);
    verify(store);
    List<StoredData.Voter> voters = List.of(new StoredData.Voter(store, EPOCH, NODE.address()));
    verify(new StoredData.Term("id", EPOCH, NODE, List.of(NODE), 3, voters));
  }

  @Test
  @DisplayName("SY-7: unknown fields from newer nodes are ignored in a bucket and its records")
  void unknownFieldsAreTolerated() throws IOException {
    Bucket bucket = bucket(Records.world("train", 2));
    ObjectNode tree = tree(bucket);
    tree.put("colour", "blue");
    ((ObjectNode) tree.at("/worlds/0")).putObject("quota").put("procs", 7);
    ((ObjectNode) tree.at("/worlds/0/request/recovery")).put("backoff", "PT1S");
    ((ObjectNode) tree.at("/worlds/0/hosts/0")).put("zone", "b");

    assertThat(read(tree)).isEqualTo(bucket);
  }

  private static Bucket bucket(WorldRecord... worlds) {
    return new Bucket("id", 1, Records.VERSION, List.of(worlds));
  }

  private static void verify(StoredData data) {
    kit.serializationTestKit().verifySerialization(data, true);
  }

  private static ObjectNode tree(Bucket bucket) throws IOException {
    return (ObjectNode) mapper().readTree(serialization().serialize(bucket).get());
  }

  private static Bucket read(ObjectNode tree) throws IOException {
    byte[] bytes = mapper().writeValueAsBytes(tree);
    return (Bucket) serialization().deserialize(bytes, MESH_STORE, Bucket.class.getName()).get();
  }

  private static ObjectMapper mapper() {
    return JacksonObjectMapperProvider.get(kit.system())
        .getOrCreate("mesh-store", Optional.of(new CBORFactory()));
  }

  private static Serialization serialization() {
    return SerializationExtension.get(kit.system());
  }
}
