package io.rankmesh.internal.link;

import akka.actor.ExtendedActorSystem;
import akka.serialization.ByteBufferSerializer;
import akka.serialization.SerializerWithStringManifest;
import io.rankmesh.actor.FailureCause;
import io.rankmesh.actor.FailureCause.CannotDeserialize;
import io.rankmesh.actor.FailureCause.NoSuchName;
import io.rankmesh.actor.FailureCause.NodeRemoved;
import io.rankmesh.actor.FailureCause.OwnerTimedOut;
import io.rankmesh.actor.FailureCause.ProcLost;
import io.rankmesh.actor.FailureCause.StaleIncarnation;
import io.rankmesh.actor.FailureCause.TooLarge;
import io.rankmesh.internal.link.LinkMessage.AckMessage;
import io.rankmesh.internal.link.LinkMessage.FrameMessage;
import io.rankmesh.internal.link.core.Chunk;
import io.rankmesh.internal.link.core.Chunk.Announcement;
import io.rankmesh.internal.link.core.Chunk.Fragment;
import io.rankmesh.internal.link.core.Chunk.Head;
import io.rankmesh.internal.link.core.Chunk.Name;
import io.rankmesh.internal.link.core.Chunk.PayloadType;
import io.rankmesh.internal.link.core.Chunk.Whole;
import io.rankmesh.internal.link.core.Frame;
import io.rankmesh.internal.link.core.LinkAck;
import io.rankmesh.internal.link.core.LinkAck.EchoState;
import io.rankmesh.internal.link.core.LinkAck.Progress;
import io.rankmesh.internal.link.core.LinkAck.Reject;
import io.rankmesh.internal.link.core.Target;
import io.rankmesh.protocol.routing.MessageEnvelope.Headers;
import io.rankmesh.protocol.routing.MessageEnvelope.ReplyAddress;
import io.rankmesh.topology.ActorId;
import io.rankmesh.topology.Incarnation;
import io.rankmesh.topology.Labels;
import io.rankmesh.topology.MeshName;
import io.rankmesh.topology.PortId;
import io.rankmesh.topology.ProcId;
import io.rankmesh.topology.Slice;
import java.io.NotSerializableException;
import java.nio.BufferOverflowException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/**
 * Serializes the frames and acks of links. Payloads are copied once, between their array and
 * Artery's buffer.
 *
 * <p>The format is frozen, because nodes of other versions read it. New data belongs in the labels
 * of the headers. Another format would need another manifest, which older nodes refuse.
 *
 * <p>This is a frame, in the types of {@link WireBuffer}. A field in brackets is present if a flag
 * says so, one with {@code ?} is optional, and one with {@code *} is a list.
 *
 * <pre>
 * frame        = from:fixed to:fixed epoch:number echo:fixed clockOffset:fixed ackNumber:fixed
 *                number:number round:number ackRequested:octet ackTo:text chunk*
 * chunk        = flags:octet (whole | announcement | fragment | name)
 * whole        = head payload:bytes [attachment:bytes*]
 * announcement = head size:number arrays:number
 * fragment     = message:number arrayLength:number data:bytes
 * name         = destination:number port:text incarnation:number lane:text
 * head         = destination:number* type:number [serializer:number manifest:text] [sender:text]
 *                [headers]
 * headers      = (key:text value:text)* cast:text? replyTo? inReplyTo:text?
 * replyTo      = node:text ask:text slot:text? expectsStatus:octet sentAt:fixed timeout:number
 *                isLongRunning:octet
 * </pre>
 */
public final class LinkSerializer extends SerializerWithStringManifest
    implements ByteBufferSerializer {
  private static final int IDENTIFIER = 7370619;
  private static final String FRAME = "F4";
  private static final String ACK = "A4";
  private static final int FIRST_SIZE = 64 * 1024;

  // The kind of a chunk and the flags of its message header, which share one byte.
  private static final int WHOLE = 0;
  private static final int ANNOUNCEMENT = 1;
  private static final int FRAGMENT = 2;
  private static final int NAME = 3;
  private static final int KIND = 3;
  private static final int NAMES_SENDER = 4;
  private static final int NAMES_TYPE = 8;
  private static final int HAS_HEADERS = 16;
  private static final int AWAITED = 32;
  private static final int HAS_ATTACHMENTS = 64;

  /** Flag in the echo state byte that marks a final ack, which includes the reason for the exit. */
  private static final int IS_FINAL = 16;

  // Reasons of a reject.
  private static final int NO_SUCH_NAME = 0;
  private static final int STALE_INCARNATION = 1;
  private static final int CANNOT_DESERIALIZE = 2;
  private static final int TOO_LARGE = 3;
  private static final int PROC_LOST = 5;
  private static final int OWNER_TIMED_OUT = 6;
  private static final int NODE_REMOVED = 7;
  private static final int ACTOR_TERMINATED = 8;
  private static final int OTHER = 9;

  /** Maximum total length of the errors in a part of an ack, so that it fits into a frame. */
  private static final int ERROR_CHARACTERS = 8 * 1024;

  private static final int ERROR_MAX = 2000;

  // Parsing these would take longer than reading the rest of a small message.
  private static final Function<String, Slice> SLICES = cached(Slice::parse);
  private static final Function<String, ActorId> SENDERS = cached(ActorId::parse);
  private static final int MAX_CACHED = 4096;

  public LinkSerializer(ExtendedActorSystem system) {}

  private static <T> Function<String, T> cached(Function<String, T> parser) {
    Map<String, T> cache = new ConcurrentHashMap<>();
    return text -> {
      if (cache.size() > MAX_CACHED) {
        cache.clear();
      }
      return cache.computeIfAbsent(text, parser);
    };
  }

  @Override
  public int identifier() {
    return IDENTIFIER;
  }

  @Override
  public String manifest(Object message) {
    return message instanceof FrameMessage ? FRAME : ACK;
  }

  @Override
  public void toBinary(Object message, ByteBuffer buffer) {
    WireBuffer out = new WireBuffer(buffer);
    if (message instanceof FrameMessage frame) {
      write(frame, out);
    } else if (message instanceof AckMessage ack) {
      write(ack, out);
    } else {
      throw new IllegalArgumentException("not a link message: " + message.getClass());
    }
  }

  @Override
  public byte[] toBinary(Object message) {
    for (int size = FIRST_SIZE; ; size *= 2) {
      ByteBuffer buffer = ByteBuffer.allocate(size);
      try {
        toBinary(message, buffer);
        return Arrays.copyOf(buffer.array(), buffer.position());
      } catch (BufferOverflowException e) {
        // The buffer is too small: try a larger one.
      }
    }
  }

  @Override
  public Object fromBinary(ByteBuffer buffer, String manifest) throws NotSerializableException {
    WireBuffer in = new WireBuffer(buffer);
    try {
      if (manifest.equals(FRAME)) {
        return readFrame(in);
      }
      if (manifest.equals(ACK)) {
        return readAck(in);
      }
    } catch (BufferUnderflowException | IllegalArgumentException e) {
      throw new NotSerializableException("corrupt link message: " + e);
    }
    throw new NotSerializableException("unsupported link message version: manifest " + manifest);
  }

  @Override
  public Object fromBinary(byte[] bytes, String manifest) throws NotSerializableException {
    return fromBinary(ByteBuffer.wrap(bytes), manifest);
  }

  private static void write(FrameMessage message, WireBuffer out) {
    Frame frame = message.frame();
    out.fixed(frame.from());
    out.fixed(frame.to());
    out.number(frame.epoch());
    out.fixed(frame.echo());
    out.fixed(frame.clockOffset());
    out.fixed(frame.ackNumber());
    out.number(frame.number());
    out.number(frame.round());
    out.octet(frame.ackRequested() ? 1 : 0);
    out.text(message.ackTo());
    out.list(frame.chunks(), chunk -> write(chunk, out));
  }

  private static void write(Chunk chunk, WireBuffer out) {
    switch (chunk) {
      case Whole whole -> {
        boolean hasAttachments = !whole.attachments().isEmpty();
        write(whole.head(), WHOLE + (hasAttachments ? HAS_ATTACHMENTS : 0), out);
        out.bytes(whole.bytes());
        if (hasAttachments) {
          out.list(whole.attachments(), out::bytes);
        }
      }
      case Announcement announcement -> {
        write(announcement.head(), ANNOUNCEMENT, out);
        out.number(announcement.size());
        out.number(announcement.arrays());
      }
      case Name name -> {
        out.octet(NAME);
        out.number(name.destination());
        write(name.target(), out);
      }
      case Fragment fragment -> {
        out.octet(FRAGMENT);
        out.number(fragment.message());
        out.number(fragment.arrayLength());
        out.bytes(fragment.bytes());
      }
    }
  }

  private static void write(Target target, WireBuffer out) {
    out.text(target.port().toString());
    out.number(target.incarnation());
    out.text(target.lane());
  }

  private static void write(Head head, int flags, WireBuffer out) {
    out.octet(
        flags
            + (head.newType().isPresent() ? NAMES_TYPE : 0)
            + (head.newSender().isPresent() ? NAMES_SENDER : 0)
            + (head.newHeaders().isPresent() ? HAS_HEADERS : 0)
            + (head.awaited() ? AWAITED : 0));
    out.list(head.destinations(), out::number);
    out.number(head.type());
    head.newType()
        .ifPresent(type -> {
          out.number(type.serializerId());
          out.text(type.manifest());
        });
    head.newSender().ifPresent(sender -> out.text(sender.toString()));
    head.newHeaders().ifPresent(headers -> write(headers, out));
  }

  private static void write(Headers headers, WireBuffer out) {
    out.list(
        headers.labels().entries().entrySet(),
        label -> {
          out.text(label.getKey());
          out.text(label.getValue());
        });
    out.optional(headers.cast(), slice -> out.text(slice.text()));
    out.optional(
        headers.replyTo(),
        address -> {
          out.text(address.node());
          out.text(address.ask());
          out.optional(address.slot(), out::text);
          out.octet(address.expectsStatus() ? 1 : 0);
          out.fixed(address.sentAtNanos());
          out.number(address.timeout().toNanos());
          out.octet(address.isLongRunning() ? 1 : 0);
        });
    out.optional(headers.inReplyTo(), out::text);
  }

  private static FrameMessage readFrame(WireBuffer in) {
    long from = in.fixed();
    long to = in.fixed();
    long epoch = in.number();
    long echo = in.fixed();
    long clockOffset = in.fixed();
    long ackNumber = in.fixed();
    long number = in.number();
    long round = in.number();
    boolean ackRequested = in.octet() != 0;
    String ackTo = in.text();
    List<Chunk> chunks = in.list(() -> readChunk(in));
    return new FrameMessage(
        new Frame(
            from, to, epoch, echo, clockOffset, ackNumber, number, round, ackRequested, chunks),
        ackTo);
  }

  private static Chunk readChunk(WireBuffer in) {
    int flags = in.octet();
    return switch (flags & KIND) {
      case WHOLE ->
          new Whole(
              readHead(flags, in),
              in.bytes(),
              (flags & HAS_ATTACHMENTS) != 0 ? in.list(in::bytes) : List.of());
      case ANNOUNCEMENT -> new Announcement(readHead(flags, in), in.number(), in.integer());
      case FRAGMENT -> new Fragment(in.number(), in.integer(), in.slice());
      default -> new Name(in.integer(), readTarget(in));
    };
  }

  private static Target readTarget(WireBuffer in) {
    return new Target(PortId.parse(in.text()), in.number(), in.text());
  }

  private static Head readHead(int flags, WireBuffer in) {
    return new Head(
        in.list(in::integer),
        in.integer(),
        (flags & NAMES_TYPE) != 0
            ? Optional.of(new PayloadType(in.integer(), in.text()))
            : Optional.empty(),
        (flags & NAMES_SENDER) != 0 ? Optional.of(SENDERS.apply(in.text())) : Optional.empty(),
        (flags & HAS_HEADERS) != 0 ? Optional.of(readHeaders(in)) : Optional.empty(),
        (flags & AWAITED) != 0);
  }

  private static Headers readHeaders(WireBuffer in) {
    return new Headers(
        readLabels(in),
        in.optional(() -> SLICES.apply(in.text())),
        in.optional(() -> readReplyAddress(in)),
        in.optional(in::text));
  }

  private static ReplyAddress readReplyAddress(WireBuffer in) {
    return new ReplyAddress(
        in.text(),
        in.text(),
        in.optional(in::text),
        in.octet() != 0,
        in.fixed(),
        Duration.ofNanos(in.number()),
        in.octet() != 0);
  }

  private static Labels readLabels(WireBuffer in) {
    Map<String, String> headers = new HashMap<>();
    for (int left = in.count(); left > 0; left--) {
      headers.put(in.text(), in.text());
    }
    return headers.isEmpty() ? Labels.none() : new Labels(headers);
  }

  private static void write(AckMessage message, WireBuffer out) {
    LinkAck ack = message.ack();
    out.fixed(ack.from());
    out.number(ack.epoch());
    out.fixed(ack.number());
    out.fixed(ack.time());
    out.number(ack.accepted());
    out.number(ack.lostIn());
    out.octet(ack.echoState().ordinal() + (ack.exit().isPresent() ? IS_FINAL : 0));
    out.number(ack.credit());
    out.list(ack.grants(), out::number);
    int errors = ack.rejects().size();
    for (Progress progress : ack.progress()) {
      errors += progress.reason().isPresent() ? 1 : 0;
    }
    int errorMax = Math.min(ERROR_MAX, ERROR_CHARACTERS / Math.max(1, errors));
    out.list(
        ack.rejects(),
        reject -> {
          out.number(reject.destination());
          out.number(reject.number());
          write(reject.reason(), errorMax, out);
        });
    out.list(
        ack.progress(),
        progress -> {
          out.number(progress.destination());
          out.number(progress.begun());
          out.number(progress.dropped());
          out.optional(progress.reason(), reason -> write(reason, errorMax, out));
        });
    ack.exit().ifPresent(reason -> write(reason, ERROR_MAX, out));
    out.number(message.part());
    out.octet(message.isLast() ? 1 : 0);
  }

  private static AckMessage readAck(WireBuffer in) {
    long from = in.fixed();
    long epoch = in.number();
    long number = in.fixed();
    long time = in.fixed();
    long accepted = in.number();
    long lostIn = in.number();
    int state = in.octet();
    EchoState echoState = echoState(state & ~IS_FINAL);
    long credit = in.number();
    List<Long> grants = in.list(in::number);
    List<Reject> rejects = in.list(() -> new Reject(in.integer(), in.number(), readReason(in)));
    List<Progress> progress = in.list(() -> readProgress(in));
    Optional<FailureCause> exit =
        (state & IS_FINAL) != 0 ? Optional.of(readReason(in)) : Optional.empty();
    return new AckMessage(
        new LinkAck(
            from, epoch, number, time, accepted, lostIn, echoState, credit, grants, rejects,
            progress, exit),
        in.integer(),
        in.octet() != 0);
  }

  private static Progress readProgress(WireBuffer in) {
    return new Progress(in.integer(), in.number(), in.number(), in.optional(() -> readReason(in)));
  }

  private static EchoState echoState(int state) {
    if (state < 0 || state >= EchoState.values().length) {
      throw new IllegalArgumentException("unsupported echo state: " + state);
    }
    return EchoState.values()[state];
  }

  /**
   * Writes a reason. One that the frozen format has no place for is read as {@link
   * FailureCause.Unrecognized}.
   */
  private static void write(FailureCause reason, int errorMax, WireBuffer out) {
    switch (reason) {
      case NoSuchName missing -> {
        out.octet(NO_SUCH_NAME);
        out.text(missing.name().toString());
      }
      case OwnerTimedOut timedOut -> {
        out.octet(OWNER_TIMED_OUT);
        out.text(timedOut.actor().toString());
        out.number(timedOut.timeout().toMillis());
      }
      case StaleIncarnation stale -> {
        out.octet(STALE_INCARNATION);
        out.number(stale.current().number());
        out.fixed(stale.current().nodeUid());
      }
      case CannotDeserialize bytes -> {
        out.octet(CANNOT_DESERIALIZE);
        out.text(cut(bytes.error(), errorMax));
      }
      case TooLarge size -> {
        out.octet(TOO_LARGE);
        out.number(size.sizeBytes());
        out.number(size.heapBytes());
      }
      case ProcLost lost -> {
        out.octet(PROC_LOST);
        out.text(lost.proc().toString());
        out.text(cut(lost.how(), errorMax));
        out.octet(lost.isPlanned() ? 1 : 0);
      }
      case NodeRemoved removed -> {
        out.octet(NODE_REMOVED);
        out.text(removed.node());
      }
      case FailureCause.ActorTerminated ended -> {
        out.octet(ACTOR_TERMINATED);
        out.text(cut(ended.how(), errorMax));
      }
      default -> out.octet(OTHER);
    }
  }

  private static FailureCause readReason(WireBuffer in) {
    int kind = in.octet();
    if (kind == NO_SUCH_NAME) {
      return new NoSuchName(MeshName.parse(in.text()));
    }
    if (kind == OWNER_TIMED_OUT) {
      return new OwnerTimedOut(ActorId.parse(in.text()), Duration.ofMillis(in.number()));
    }
    if (kind == STALE_INCARNATION) {
      return new StaleIncarnation(new Incarnation(in.number(), in.fixed()));
    }
    if (kind == CANNOT_DESERIALIZE) {
      return new CannotDeserialize(in.text());
    }
    if (kind == TOO_LARGE) {
      return new TooLarge(in.number(), in.number());
    }
    if (kind == PROC_LOST) {
      return new ProcLost(ProcId.parse(in.text()), in.text(), in.octet() != 0);
    }
    if (kind == NODE_REMOVED) {
      return new NodeRemoved(in.text());
    }
    if (kind == ACTOR_TERMINATED) {
      return new FailureCause.ActorTerminated(in.text());
    }
    if (kind == OTHER) {
      return new FailureCause.Unrecognized();
    }
    throw new IllegalArgumentException("unsupported reason kind: " + kind);
  }

  private static String cut(String text, int max) {
    return text.length() <= max ? text : text.substring(0, max - 3) + "...";
  }
}
