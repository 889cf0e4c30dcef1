package io.rankmesh;

import static io.rankmesh.testing.Waiting.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Behaviors;
import io.rankmesh.actor.ActorType;
import io.rankmesh.actor.FailureCause;
import io.rankmesh.actor.MeshSerializable;
import io.rankmesh.actor.SpawnContext;
import io.rankmesh.topology.WorldId;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * The changes that docs/reference/values.md lists, between two nodes that have separately compiled
 * versions of the same classes. To remove something is to add it in the other direction.
 */
public class TwoVersionsTest {
  private static final ActorType<Request, Object> TYPE =
      ActorType.of("reader", Request.class, Object.class, TwoVersionsTest::reader);

  private static final String REFUSED = "refused: ";

  /**
   * In this source code, {@code {{a|b}}} is {@code a} in the old version, and {@code b} in the new
   * one.
   */
  private static final String TYPES =
      """
      import akka.actor.typed.ActorRef;
      import com.fasterxml.jackson.annotation.*;
      import io.rankmesh.TwoVersionsTest.*;
      import io.rankmesh.actor.MeshSerializable;
      import java.util.*;

      enum Colour { {{|BLUE,}} RED }
      sealed interface Pet {}
      record Cat({{|Optional<Integer> age}}) implements Pet {}
      {{|record Dog() implements Pet { } }}
      record Item(String id{{|, Optional<String> note}}) {
        {{|Item(String id) { this(id, Optional.of("note")); } }}
      }
      record Sum(int[] terms) {
        static Sum ofMany(int term) {
          return new Sum(java.util.stream.IntStream.generate(() -> term).limit(100_000).toArray());
        }
        public String toString() { return "" + Arrays.stream(terms).sum(); }
      }
      class Immutable {
        final String id;
        {{|final Optional<String> note;}}
        @JsonCreator Immutable(String id{{|, Optional<String> note}}) {
          this.id = id;
          {{|this.note = note;}}
        }
        public String toString() { return id{{| + " " + note}}; }
      }
      class Bean {
        {{|Optional<String> note; int size = 7;}}
        public String toString() { return "bean"{{| + " " + note + " " + size}}; }
      }
      class RenamedClass implements Samples {
        record {{Old|New}}(ActorRef<Object> replyTo) implements Request {}
        public Request message(ActorRef<Object> to) { return new {{Old|New}}(to); }
        public Object value() { return message(null); }
      }
      class RenamedReplyTo implements Samples {
        record Message(ActorRef<Object> {{replyTo|caller}}) implements Request {
          public ActorRef<Object> replyTo() { return {{replyTo|caller}}; }
        }
        public Request message(ActorRef<Object> to) { return new Message(to); }
        public Object value() { return message(null); }
      }
      """;

  private static final String SAMPLES =
      """
      class %1$s implements Samples {
        record Value(%2$s) implements MeshSerializable {}
        record Message(%2$s, ActorRef<Object> replyTo) implements Request {}
        public Object value() { return new Value(%3$s); }
        public Request message(ActorRef<Object> to) { return new Message(%3$s, to); }
      }
      """;

  private static final List<Change> CHANGES =
      List.of(
          new Change(
              "FirstField",
              "{{|Optional<String> a}}",
              "{{|Optional.of(\"x\")}}",
              "",
              "a=Optional.empty"),
          new Change(
              "NewOptionals",
              "{{|Optional<Long> a,}} int b {{|, OptionalInt c}}",
              "{{|Optional.of(1L),}} 2 {{|, OptionalInt.of(3)}}",
              "b=2",
              "a=Optional.empty, b=2, c=OptionalInt.empty"),
          new Change(
              "NewObjects",
              "int a {{|, Long b, List<Long> c, double[] d, Pet e, ActorRef<Long> f}}",
              "1 {{|, 2L, List.of(3L), new double[4], new Dog(), null}}",
              "a=1",
              "a=1, b=null, c=null, d=null, e=null, f=null"),
          new Change(
              "NewPrimitive", "int a {{|, int b}}", "1 {{|, 2}}", "a=1", REFUSED + "field b"),
          new Change(
              "NewLargeArray",
              "{{|Optional<Sum> a,}} Sum b",
              "{{|Optional.of(Sum.ofMany(1)),}} Sum.ofMany(2)",
              "b=200000",
              "a=Optional.empty, b=200000"),
          new Change("OtherOrder", "{{int a, int b|int b, int a}}", "1, 2", "a=2, b=1", "b=2, a=1"),
          new Change("RenamedField", "Long {{a|b}}", "1L", "a=null", "b=null"),
          new Change("KeptName", "{{int a|@JsonProperty(\"a\") int b}}", "1", "a=1", "b=1"),
          new Change(
              "NowOptional",
              "{{Long|Optional<Long>}} a",
              "{{1L|Optional.of(2L)}}",
              "a=2",
              "a=Optional[1]"),
          new Change(
              "NowEmpty",
              "{{Long|Optional<Long>}} a",
              "{{null|Optional.empty()}}",
              "a=null",
              "a=Optional.empty"),
          new Change("SmallLong", "{{int|long}} a", "1", "a=1", "a=1"),
          new Change(
              "LargeLong", "{{int|long}} a", "{{1|1L << 31}}", REFUSED + "out of range", "a=1"),
          new Change(
              "InRecord",
              "List<Item> a",
              "List.of(new Item(\"x\"))",
              "a=[Item[id=x]]",
              "a=[Item[id=x, note=Optional.empty]]"),
          new Change(
              "InVariant",
              "Pet a",
              "new Cat({{|Optional.of(1)}})",
              "a=Cat[]",
              "a=Cat[age=Optional.empty]"),
          new Change(
              "InImmutable",
              "Immutable a",
              "new Immutable(\"x\"{{|, Optional.of(\"y\")}})",
              "a=x",
              "a=x Optional.empty"),
          new Change("InBean", "Bean a", "new Bean()", "a=bean", "a=bean null 7"),
          new Change(
              "NewVariant",
              "Pet a",
              "new {{Cat|Dog}}()",
              REFUSED + "Dog",
              "a=Cat[age=Optional.empty]"),
          new Change("OldConstant", "Colour a", "Colour.RED", "a=RED", "a=RED"),
          new Change("NewConstant", "Colour a", "Colour.{{RED|BLUE}}", REFUSED + "BLUE", "a=RED"));

  @AutoClose private static final Nodes NODES = new Nodes();
  private static ActorSystem<Void> older;
  private static ActorSystem<Void> newer;

  /**
   * A change of a record.
   *
   * @param fields source code of its components
   * @param values source code of the arguments that the sender creates it with
   * @param oldReads the fields that the old version receives from the new one, or {@link #REFUSED}
   *     and a part of the error
   */
  record Change(String name, String fields, String values, String oldReads, String newReads) {}

  /** One direction of a change. */
  record Transfer(String change, ActorSystem<?> from, ActorSystem<?> to, String expected) {
    @Override
    public String toString() {
      return change + (to == older ? " to the old version" : " to the new version");
    }
  }

  /** Creates the objects of one version of a change. */
  public interface Samples {
    Request message(ActorRef<Object> replyTo);

    Object value();
  }

  /** A message of the reader. Unless it is one of the two below, the reply is its text. */
  public interface Request extends MeshSerializable {
    ActorRef<Object> replyTo();
  }

  record GetValue(String change, ActorRef<Object> replyTo) implements Request {}

  record DescribeParams(ActorRef<Object> replyTo) implements Request {}

  private static Behavior<Request> reader(SpawnContext where, Object params) {
    return Behaviors.receive((context, request) -> {
      if (request instanceof GetValue wanted) {
        request.replyTo().tell(samples(context.getSystem(), wanted.change()).value());
      } else {
        request.replyTo().tell((request instanceof DescribeParams ? params : request).toString());
      }
      return Behaviors.same();
    });
  }

  @BeforeAll
  static void startBothVersions(@TempDir Path directory) throws IOException {
    older = start(compile(directory.resolve("old"), "$1"), MeshRoles.HOST, MeshRoles.SYSTEM);
    newer = start(compile(directory.resolve("new"), "$2"), MeshRoles.HOST);
    Nodes.join(older, newer);
    World world = get(Mesh.get(older).createWorld(WorldSpec.named("w").withShape("host=2,slot=1")));
    get(world.spawn("reader", TYPE, ""));
  }

  private static ClassLoader compile(Path directory, String alternative) throws IOException {
    StringBuilder both = new StringBuilder(TYPES);
    CHANGES.forEach(it -> both.append(SAMPLES.formatted(it.name(), it.fields(), it.values())));
    String source =
        both.toString().replaceAll("\\{\\{(.*?)\\|(.*?)}}", alternative).replace("(, ", "(");
    Path file = Files.writeString(Files.createDirectory(directory).resolve("App.java"), source);
    String[] arguments = {"-parameters", "-proc:none", file.toString()};
    assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, arguments)).isZero();
    return new URLClassLoader(new URL[] {directory.toUri().toURL()});
  }

  private static ActorSystem<Void> start(ClassLoader version, String... roles) {
    Thread thread = Thread.currentThread();
    ClassLoader before = thread.getContextClassLoader();
    thread.setContextClassLoader(version);
    try {
      return NODES.node(roles);
    } finally {
      thread.setContextClassLoader(before);
    }
  }

  static Stream<Transfer> transfers() {
    String missing = REFUSED + "is not on the class path";
    return Stream.concat(
            CHANGES.stream(), Stream.of(new Change("RenamedClass", "", "", missing, missing)))
        .flatMap(it ->
            Stream.of(
                new Transfer(it.name(), newer, older, it.oldReads()),
                new Transfer(it.name(), older, newer, it.newReads())));
  }

  @ParameterizedTest
  @MethodSource("transfers")
  void aMessageIsReadAsDocumented(Transfer transfer) {
    Samples sent = samples(transfer.from(), transfer.change());

    check(
        transfer,
        () -> ask(transfer.from(), transfer.to(), sent::message),
        FailureCause.CannotDeserialize.class);
  }

  @ParameterizedTest
  @MethodSource("transfers")
  void aReplyIsReadAsDocumented(Transfer transfer) {
    check(
        transfer,
        () -> ask(transfer.to(), transfer.from(), to -> new GetValue(transfer.change(), to)),
        FailureCause.InvalidReply.class);
  }

  @ParameterizedTest
  @MethodSource("transfers")
  void parametersAreReadAsDocumented(Transfer transfer) {
    Object params = samples(transfer.from(), transfer.change()).value();
    var spawned = rankOn(transfer.from(), transfer.to()).spawn(transfer.change(), TYPE, params);

    check(transfer, () -> get(get(spawned).ask(Object.class, DescribeParams::new).one()));
  }

  @Test
  void anAskFailsIfItsReplyToWasRenamed() {
    assertThatExceptionOfType(MeshException.class)
        .isThrownBy(() -> ask(older, newer, samples(older, "RenamedReplyTo")::message))
        .withMessageContaining("RenamedReplyTo$Message has no ActorRef named replyTo");
    assertThatExceptionOfType(MeshException.class)
        .isThrownBy(() -> ask(newer, older, samples(newer, "RenamedReplyTo")::message))
        .withMessageContaining("RenamedReplyTo$Message has no ActorRef named caller");
  }

  private static void check(
      Transfer transfer, Supplier<Object> received, Class<?>... causesIfRefused) {
    if (transfer.expected().startsWith(REFUSED)) {
      assertThatExceptionOfType(MeshException.class)
          .isThrownBy(received::get)
          .withMessageContaining(transfer.expected().substring(REFUSED.length()))
          .satisfies(e -> assertThat(e.causes()).hasExactlyElementsOfTypes(causesIfRefused));
    } else {
      String fields = received.get().toString().replaceAll("^\\w+\\[|(, )?replyTo=.*|]$", "");
      assertThat(fields).as("%s", transfer).isEqualTo(transfer.expected());
    }
  }

  private static Object ask(
      ActorSystem<?> caller, ActorSystem<?> host, Function<ActorRef<Object>, Request> request) {
    return get(
        rankOn(caller, host).actors("reader", Request.class).ask(Object.class, request).one());
  }

  private static WorldSlice rankOn(ActorSystem<?> caller, ActorSystem<?> host) {
    World world = get(Mesh.get(caller).world(new WorldId("w")));
    return world.at(world.procs().get(0).node().equals(Mesh.get(host).address()) ? 0 : 1);
  }

  private static Samples samples(ActorSystem<?> node, String change) {
    try {
      var constructor =
          node.dynamicAccess().classLoader().loadClass(change).getDeclaredConstructor();
      constructor.setAccessible(true);
      return (Samples) constructor.newInstance();
    } catch (ReflectiveOperationException e) {
      throw new AssertionError(e);
    }
  }
}
