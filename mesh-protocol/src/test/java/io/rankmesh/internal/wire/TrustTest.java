package io.rankmesh.internal.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.serialization.DisabledJavaSerializer;
import com.typesafe.config.ConfigFactory;
import io.rankmesh.topology.ProcId;
import io.rankmesh.topology.Shape;
import java.io.NotSerializableException;
import java.io.Serializable;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Data that a node refuses to deserialize. */
class TrustTest {
  private static final byte[] EMPTY_OBJECT = {(byte) 0xbf, (byte) 0xff};

  private static final MeshWire wire = MeshWire.SHARED;

  /** A class that is Serializable in Java but has no other serializer. */
  private record Unbound(String text) implements Serializable {}

  @Test
  @DisplayName(
      "SY-1: Java serialization is off: an object without another serializer is not written")
  void javaSerializationDoesNotWrite() {
    assertThatThrownBy(() -> wire.write(new Unbound("hello")))
        .isInstanceOf(DisabledJavaSerializer.JavaSerializationException.class);
  }

  @Test
  @DisplayName("SY-1: Java serialization is off: its data is not read")
  void javaSerializationDoesNotRead() {
    int javaSerializer = wire.serializerOf(new Unbound("hello")).identifier();

    assertThatThrownBy(() -> wire.read(EMPTY_OBJECT, javaSerializer, ""))
        .isInstanceOf(DisabledJavaSerializer.JavaSerializationException.class);
  }

  @Test
  @DisplayName("SY-1: an object without any serializer is not written")
  void unboundTypesAreNotWritten() {
    assertThatThrownBy(() -> wire.write(ProcId.parse("train[3]")))
        .isInstanceOf(NotSerializableException.class);
    assertThatThrownBy(() -> wire.write(Shape.of(2))).isInstanceOf(NotSerializableException.class);
  }

  @ParameterizedTest(name = "SY-1: {0}")
  @ValueSource(
      strings = {
        "java.util.ArrayList",
        "java.lang.String",
        "java.lang.Object",
        "java.net.URL",
        "javax.swing.JEditorPane",
        "org.springframework.context.support.FileSystemXmlApplicationContext",
        "io.rankmesh.topology.ProcId",
        "io.rankmesh.topology.Shape.Dimension",
        "io.rankmesh.internal.wire.TrustTest$Unbound",
      })
  void aManifestOfATypeThatIsNoMessageIsRefusedNamingIt(String manifest) {
    assertThatThrownBy(() -> wire.read(EMPTY_OBJECT, MeshWire.MESH_CBOR, manifest))
        .isInstanceOf(Exception.class)
        .hasMessageContaining(manifest);
  }

  @Test
  @DisplayName("SY-1: invalid CBOR causes an exception")
  void garbageIsRefused() {
    byte[] garbage = {(byte) 0xff, 0x13, 0x37};

    assertThatThrownBy(
            () -> wire.read(garbage, MeshWire.MESH_CBOR, "io.rankmesh.admin.ProcSnapshot"))
        .isInstanceOf(Exception.class);
  }

  @Test
  @DisplayName("SY-1: an unknown serializer causes an exception that contains its id")
  void unknownSerializersAreRefused() {
    assertThatThrownBy(() -> wire.read(EMPTY_OBJECT, 123_456_789, ""))
        .isInstanceOf(NotSerializableException.class)
        .hasMessageContaining("123456789");
  }

  @Test
  @DisplayName("SY-1: Java serialization is off by default")
  void javaSerializationIsOffByDefault() {
    assertThat(ConfigFactory.defaultReference().getBoolean("akka.actor.allow-java-serialization"))
        .isFalse();
  }
}
