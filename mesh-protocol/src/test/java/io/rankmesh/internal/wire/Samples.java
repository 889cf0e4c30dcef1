package io.rankmesh.internal.wire;

import akka.actor.typed.ActorRef;
import io.rankmesh.actor.ActorRuntime.PeerWait;
import io.rankmesh.admin.CodeJar;
import io.rankmesh.admin.Environment;
import io.rankmesh.admin.Environment.Exec;
import io.rankmesh.admin.Environment.Ready;
import io.rankmesh.admin.PendingRanks;
import io.rankmesh.protocol.host.HostMessage;
import io.rankmesh.protocol.host.ProcIncarnations;
import io.rankmesh.protocol.proc.ResourceMessage.ResourceName;
import io.rankmesh.protocol.routing.Payload;
import io.rankmesh.protocol.system.Recovery;
import io.rankmesh.protocol.system.SystemMessage;
import io.rankmesh.topology.ActorId;
import io.rankmesh.topology.HostId;
import io.rankmesh.topology.Incarnation;
import io.rankmesh.topology.Labels;
import io.rankmesh.topology.PortId;
import io.rankmesh.topology.ProcAddress;
import io.rankmesh.topology.ProcId;
import io.rankmesh.topology.RankSet;
import io.rankmesh.topology.Shape;
import io.rankmesh.topology.Slice;
import io.rankmesh.topology.SliceName;
import io.rankmesh.topology.ValueMesh;
import io.rankmesh.topology.ValueMesh.Run;
import io.rankmesh.topology.ValueOverlay;
import io.rankmesh.topology.WorldId;
import java.lang.reflect.Constructor;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Creates samples of any protocol type. The samples of a record contain each sample of each
 * component at least once. A sealed interface has the samples of all its variants. An Optional, a
 * List and a Set also have an empty sample.
 */
public final class Samples {
  private static final Shape SHAPE = Shape.parse("host=2,slot=3");
  private static final Map<Class<?>, List<?>> KNOWN =
      Map.ofEntries(
          Map.entry(
              String.class, List.of("some text", "", "\u00fc \"quoted\"\n\u0000\ud83d\ude00")),
          Map.entry(boolean.class, List.of(true, false)),
          Map.entry(Boolean.class, List.of(true, false)),
          Map.entry(int.class, List.of(0, 42, Integer.MAX_VALUE)),
          Map.entry(Integer.class, List.of(0, 42, Integer.MAX_VALUE)),
          Map.entry(long.class, List.of(0L, 42L, Long.MAX_VALUE)),
          Map.entry(double.class, List.of(0.0, 0.25, 1.5e12)),
          Map.entry(Double.class, List.of(0.0, 0.25, 1.5e12)),
          Map.entry(Long.class, List.of(Long.MIN_VALUE, 42L, Long.MAX_VALUE)),
          Map.entry(Duration.class, List.of(Duration.ZERO, Duration.parse("P1DT1.000000001S"))),
          Map.entry(
              Instant.class,
              List.of(Instant.EPOCH, Instant.parse("2026-02-03T04:05:06.789012345Z"))),
          Map.entry(WorldId.class, List.of(new WorldId("train"))),
          Map.entry(ProcId.class, List.of(ProcId.parse("train[0]"), ProcId.parse("train[5]"))),
          Map.entry(
              ActorId.class,
              List.of(ActorId.parse("train[3].trainer[0]"), ActorId.parse("train[3].a-B_c[7]"))),
          Map.entry(
              PortId.class, List.of(PortId.parse("train[3].trainer[0][9223372036854775807]"))),
          Map.entry(HostId.class, List.of(HostId.parse("hosttrain[1]"))),
          Map.entry(
              Incarnation.class,
              List.of(new Incarnation(7, -8), new Incarnation(Long.MAX_VALUE, 0))),
          Map.entry(
              RankSet.class,
              List.of(RankSet.none(), RankSet.range(0, 5), RankSet.of(IntStream.of(1, 2, 5)))),
          Map.entry(
              SliceName.class, List.of(SliceName.parse("train"), SliceName.parse("train[1]"))),
          Map.entry(Shape.class, List.of(SHAPE, Shape.unknown())),
          Map.entry(Slice.class, List.of(Slice.all(SHAPE), Slice.all(SHAPE).at("host", 1))),
          Map.entry(ResourceName.class, List.of(new ResourceName("loader"))),
          Map.entry(
              ProcAddress.class, List.of(new ProcAddress("akka://mesh@10.0.0.1:7355/user/a#1"))),
          Map.entry(
              Labels.class, List.of(Labels.of("zone", "eu").with("", "\u00fc"), Labels.none())),
          Map.entry(
              PendingRanks.class,
              List.of(
                  new PendingRanks(ProcId.parse("train[0]"), 1, "waiting for a host"),
                  new PendingRanks(ProcId.parse("train[1]"), Integer.MAX_VALUE - 1, ""))),
          Map.entry(
              Recovery.Respawn.class,
              List.of(
                  new Recovery.Respawn(1, Duration.ofNanos(1), false),
                  new Recovery.Respawn(2, Duration.ofDays(1), true))),
          Map.entry(Ready.Listening.class, List.of(new Ready.Listening(1))),
          Map.entry(
              Environment.Jvm.class,
              List.of(
                  new Environment.Jvm(List.of()),
                  new Environment.Jvm(
                      List.of("-Xmx1g"),
                      List.of(new CodeJar("app.jar", "e".repeat(64), 1)),
                      Optional.of(0),
                      Map.of("A", "b"),
                      List.of(new CodeJar("model", "f".repeat(64), 1)),
                      2))),
          Map.entry(
              Exec.class,
              List.of(
                  new Exec("", List.of()),
                  new Exec("sh", List.of("-c", "\u00fc"))
                      .withVariable("A", "b")
                      .withDirectory("/tmp")
                      .withReady(new Ready.Printed("up|ready")),
                  new Exec("sh", List.of())
                      .withReady(new Ready.Listening(65_535))
                      .withFiles(List.of(new CodeJar("a.py", "f".repeat(64), 1))))),
          Map.entry(
              CodeJar.class,
              List.of(
                  new CodeJar("app.jar", "0123456789abcdef".repeat(4), 1),
                  new CodeJar("", "f".repeat(64), Long.MAX_VALUE))),
          Map.entry(int[].class, List.of(new int[] {0, 7}, new int[0])),
          Map.entry(long[].class, List.of(new long[] {0, 7}, new long[0])),
          Map.entry(byte[].class, List.of(new byte[] {0, -1, 127}, new byte[0])),
          Map.entry(
              Payload.class,
              List.of(
                  new Payload(-1, "a.b.C", new byte[] {0, -1, 127}),
                  new Payload(0, "", new byte[0]))));

  private final ActorRef<?> reference;

  /** Uses {@code reference} for each actor reference. */
  public Samples(ActorRef<?> reference) {
    this.reference = reference;
  }

  /** Returns at least one sample of {@code type}. */
  public List<Object> of(Type type) {
    if (type instanceof ParameterizedType generic) {
      return ofGeneric((Class<?>) generic.getRawType(), generic.getActualTypeArguments());
    }
    if (!(type instanceof Class<?> plain)) {
      throw new IllegalArgumentException("no samples of " + type);
    }
    if (KNOWN.containsKey(plain)) {
      return List.copyOf(KNOWN.get(plain));
    }
    if (plain.isEnum()) {
      return List.of(plain.getEnumConstants());
    }
    if (plain.isSealed()) {
      return ProtocolTypes.variants(plain).stream()
          .flatMap(variant -> of(variant).stream())
          .toList();
    }
    if (plain.isRecord()) {
      return ofRecord(plain);
    }
    throw new IllegalArgumentException("no samples of " + type + ": add some to Samples");
  }

  private List<Object> ofGeneric(Class<?> raw, Type[] arguments) {
    if (raw == ActorRef.class) {
      return List.of(reference);
    }
    List<Object> values = of(arguments[arguments.length - 1]);
    if (raw == Optional.class) {
      List<Object> all = new ArrayList<>(List.of(Optional.empty()));
      values.forEach(value -> all.add(Optional.of(value)));
      return all;
    }
    if (raw == List.class) {
      return List.of(List.of(), values);
    }
    if (raw == Set.class) {
      return List.of(Set.of(), Set.copyOf(values));
    }
    if (raw == Map.class) {
      Map<Object, Object> all = new LinkedHashMap<>();
      of(arguments[0]).forEach(key -> all.put(key, values.get(all.size() % values.size())));
      return List.of(Map.of(), all);
    }
    if (raw == ValueOverlay.class) {
      List<Run<Object>> runs = new ArrayList<>();
      values.forEach(value -> runs.add(new Run<>(3 * runs.size(), 3 * runs.size() + 2, value)));
      return List.of(ValueOverlay.empty(), new ValueOverlay<>(runs));
    }
    if (raw == ValueMesh.class) {
      return List.of(ValueMesh.of(0, values::get), ValueMesh.of(values.size(), values::get));
    }
    throw new IllegalArgumentException("no samples of " + raw + ": add some to Samples");
  }

  private List<Object> ofRecord(Class<?> record) {
    RecordComponent[] components = record.getRecordComponents();
    List<List<Object>> columns = Arrays.stream(components).map(this::ofComponent).toList();
    int rows = columns.stream().mapToInt(List::size).max().orElse(1);
    List<Object> samples = new ArrayList<>(rows);
    for (int row = 0; row < rows; row++) {
      int at = row;
      // A short column continues with its first sample, which is the smallest.
      Stream<Object> values = columns.stream().map(all -> all.get(at < all.size() ? at : 0));
      samples.add(construct(record, values.toArray()));
    }
    return samples;
  }

  /** Returns samples of the component's type, without values that its record refuses. */
  private List<Object> ofComponent(RecordComponent component) {
    if (component.getDeclaringRecord() == HostMessage.SpawnProc.class
        && component.getType() == Shape.class) {
      return List.of(SHAPE);
    }
    if (component.getDeclaringRecord() == PeerWait.Collective.class
        && component.getType() == long.class) {
      return List.of(1L, Long.MAX_VALUE);
    }
    if (component.getDeclaringRecord() == SystemMessage.JoinLocal.class) {
      return ofJoinLocal(component);
    }
    return of(component.getGenericType());
  }

  /** Returns samples with a uid for each proc. */
  private List<Object> ofJoinLocal(RecordComponent component) {
    return switch (component.getName()) {
      case "procs" ->
          List.of(
              new ProcIncarnations(new WorldId("train"), RankSet.none(), 0),
              new ProcIncarnations(
                  new WorldId("train"), RankSet.of(IntStream.of(1, 4)), Long.MAX_VALUE));
      case "uids" -> List.of(List.of(), List.of(Integer.MIN_VALUE, 42));
      default -> of(component.getGenericType());
    };
  }

  private static Object construct(Class<?> record, Object[] arguments) {
    Class<?>[] types =
        Arrays.stream(record.getRecordComponents())
            .map(RecordComponent::getType)
            .toArray(Class<?>[]::new);
    try {
      Constructor<?> constructor = record.getDeclaredConstructor(types);
      constructor.setAccessible(true);
      return constructor.newInstance(arguments);
    } catch (InvocationTargetException e) {
      throw new IllegalArgumentException(
          record + " refuses " + Arrays.toString(arguments) + ": fix Samples", e.getCause());
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException(e);
    }
  }
}
