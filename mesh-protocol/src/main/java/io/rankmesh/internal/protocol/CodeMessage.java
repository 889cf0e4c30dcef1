package io.rankmesh.internal.protocol;

import akka.actor.typed.ActorRef;
import com.fasterxml.jackson.annotation.JsonTypeName;
import io.rankmesh.admin.CodeJar;
import io.rankmesh.protocol.ProtocolMessage;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/** All messages that the CodeAgent of a node handles, and its replies. */
@JsonTypeName("code-message")
public sealed interface CodeMessage extends ProtocolMessage {
  /**
   * Requests one piece of a jar. The receiver of the jar sends this message, and repeats it if no
   * piece arrives. The reply is a {@link Piece}.
   *
   * @param offset number of bytes before the piece
   */
  @JsonTypeName("code.read")
  record Read(CodeJar jar, long offset, ActorRef<Piece> replyTo) implements CodeMessage {}

  /**
   * Asks a control plane node to keep jars for hosts. A client sends this message before it creates
   * a world, and repeats it until it receives {@link Kept}. The node reads the jars that it lacks
   * from the source.
   *
   * @param source replies to {@link Read}
   */
  @JsonTypeName("code.keep")
  record Keep(List<CodeJar> jars, ActorRef<CodeMessage> source, ActorRef<Kept> replyTo)
      implements CodeMessage {
    public Keep {
      jars = List.copyOf(jars);
    }
  }

  /**
   * Looks up the control plane nodes. A client sends this message to any node of the mesh, and
   * repeats it while it uploads code. The reply is {@link Keepers}.
   */
  @JsonTypeName("code.find-keepers")
  record FindKeepers(ActorRef<Keepers> replyTo) implements CodeMessage {}

  /**
   * A piece of a jar. The array is not copied, so never modify it.
   *
   * @param problem why the piece cannot be read; then it has no bytes
   */
  @JsonTypeName("code.piece")
  record Piece(CodeJar jar, long offset, byte[] bytes, Optional<String> problem)
      implements ProtocolMessage {
    /** Maximum size of a piece, which fits in an Artery frame. */
    public static final int MAX_BYTES = 128 * 1024;

    @Override
    public boolean equals(Object other) {
      return other instanceof Piece piece
          && jar.equals(piece.jar)
          && offset == piece.offset
          && Arrays.equals(bytes, piece.bytes)
          && problem.equals(piece.problem);
    }

    @Override
    public int hashCode() {
      return 31 * jar.hashCode() + Long.hashCode(offset);
    }
  }

  /**
   * The reply to {@link Keep}.
   *
   * @param problem why the node cannot keep the jars; empty if it has them
   */
  @JsonTypeName("code.kept")
  record Kept(ActorRef<CodeMessage> keeper, Optional<String> problem) implements ProtocolMessage {}

  /** The paths of the code agents on the control plane nodes that are up and reachable. */
  @JsonTypeName("code.keepers")
  record Keepers(List<String> nodes) implements ProtocolMessage {
    public Keepers {
      nodes = List.copyOf(nodes);
    }
  }
}
