package io.rankmesh.internal.compute.collective;

import static java.util.Objects.requireNonNull;

import io.rankmesh.compute.Blocks;
import io.rankmesh.compute.Communicator;
import io.rankmesh.compute.Op;
import io.rankmesh.internal.compute.collective.Packet.Content;
import io.rankmesh.internal.compute.graph.Primitive;
import io.rankmesh.topology.Point;
import io.rankmesh.topology.ProcId;
import io.rankmesh.topology.Shape;
import java.lang.invoke.MethodType;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.BinaryOperator;
import java.util.function.Function;

/** Checks the arguments of each call, and runs it on an {@link Endpoint}. */
public class GroupCommunicator implements Communicator {
  private final Endpoint endpoint;
  private final Group group;
  private final Optional<Thread> owner;

  /**
   * Creates a communicator.
   *
   * @param owner the only thread that may use it, if any
   */
  public GroupCommunicator(Endpoint endpoint, Group group, Optional<Thread> owner) {
    this.endpoint = endpoint;
    this.group = group;
    this.owner = owner;
  }

  @Override
  public int index() {
    return group.index();
  }

  @Override
  public int size() {
    return group.size();
  }

  @Override
  public Shape shape() {
    return group.members().shape();
  }

  @Override
  public Point point() {
    return group.point();
  }

  @Override
  public Communicator along(String dimension) {
    return new GroupCommunicator(endpoint, group.along(dimension), owner);
  }

  @Override
  public void barrier() {
    synchronize("barrier()");
  }

  /** Runs a barrier. Error messages and diagnostics show it under the name {@code call}. */
  public void synchronize(String call) {
    collective(
        call,
        collective -> {
          collective.barrier();
          return this;
        });
  }

  @Override
  public <T> T broadcast(T value, int root) {
    String call = "broadcast(root " + member("root", root) + ")";
    if (index() != root) {
      return collective(call, collective -> collective.broadcastFrom(root, value));
    }
    Encoded encoded = Encoded.of(value, endpoint.codec());
    return collective(
        call,
        collective -> {
          collective.broadcastFromHere(encoded);
          return value;
        });
  }

  @Override
  public <T> T allReduce(T data, Op op) {
    Operand operand = Operand.of(data, op);
    return collective(
        "allReduce(" + operand + ", " + op + ")",
        collective -> {
          collective.allReduce(operand.type(), operand.array(), op);
          return operand.result();
        });
  }

  @Override
  @SuppressWarnings("unchecked") // all members pass a T
  public <T> T allReduce(T value, BinaryOperator<T> operator) {
    Body body = body(value);
    return collective(
        "allReduce(" + typeOf(value) + ", operator)",
        collective -> collective.allReduce(body, (BinaryOperator<Object>) operator));
  }

  @Override
  public <T> Optional<T> reduce(T data, Op op, int root) {
    Operand operand = index() == root ? Operand.of(data, op) : Operand.of(data, op).copy();
    return collective(
        "reduce(" + operand + ", " + op + ", root " + member("root", root) + ")",
        collective -> {
          collective.reduce(operand.type(), operand.array(), op, root);
          return index() == root ? Optional.of(operand.result()) : Optional.empty();
        });
  }

  @Override
  @SuppressWarnings("unchecked") // all members pass a T
  public <T> Optional<T> reduce(T value, BinaryOperator<T> operator, int root) {
    Body body = body(value);
    return collective(
        "reduce(" + typeOf(value) + ", operator, root " + member("root", root) + ")",
        collective ->
            Optional.of(collective.allReduce(body, (BinaryOperator<Object>) operator))
                .filter(result -> index() == root));
  }

  @Override
  public <A> A reduceScatter(A array, Op op) {
    return reduceScatter(array, Blocks.counts(Operand.ofArray(array, op).length(), size()), op);
  }

  @Override
  public <A> A reduceScatter(A array, int[] counts, Op op) {
    requireOneForEach("counts", counts.length);
    Operand operand = Operand.ofArray(array, op);
    int[] bounds = Ranges.bounds(operand.length(), counts);
    return collective(
        "reduceScatter(" + operand + ", counts " + Arrays.toString(counts) + ", " + op + ")",
        collective -> collective.reduceScatter(operand.type(), operand.array(), bounds, op));
  }

  @Override
  public <T> T reduceScatter(List<T> values, BinaryOperator<T> operator) {
    return exchangeValues("reduceScatter(%s, operator)", values).stream()
        .reduce(operator)
        .orElseThrow();
  }

  @Override
  public <T> List<T> gather(T value, int root) {
    Body body = body(value);
    return collective(
        "gather(" + typeOf(value) + ", root " + member("root", root) + ")",
        collective -> collective.gather(body, root));
  }

  @Override
  public <T> List<T> allGather(T value) {
    Body body = body(value);
    return collective("allGather(" + typeOf(value) + ")", collective -> collective.allGather(body));
  }

  @Override
  public <T> T scatter(List<T> values, int root) {
    List<Body> bodies = index() == member("root", root) ? bodies(values) : List.of();
    return collective("scatter(root " + root + ")", collective -> collective.scatter(bodies, root));
  }

  @Override
  public <T> List<T> allToAll(List<T> values) {
    return exchangeValues("allToAll(%s)", values);
  }

  private <T> List<T> exchangeValues(String call, List<T> values) {
    List<Body> bodies = bodies(values);
    List<String> types =
        values.stream().map(GroupCommunicator::typeOf).distinct().sorted().toList();
    return collective(
        call.formatted(String.join(" and ", types)), collective -> collective.allToAll(bodies));
  }

  @Override
  public void send(Object value, int destination) {
    send(value, destination, 0);
  }

  @Override
  public void send(Object value, int destination, int tag) {
    String text = "send(destination " + member("destination", destination) + ", tag " + tag + ")";
    endpoint.send(pointToPoint(text, tag), destination, false, body(value));
  }

  @Override
  public <T> T receive(Class<T> type, int source) {
    return receive(type, source, 0);
  }

  @Override
  public <T> T receive(Class<T> type, int source, int tag) {
    String from = ", source " + member("source", source);
    Call call = pointToPoint("receive(" + type.getTypeName() + from + ", tag " + tag + ")", tag);
    return read(call, endpoint.receive(call, source), type);
  }

  @Override
  public <T> T sendReceive(Object value, int destination, Class<T> type, int source) {
    return sendReceive(value, destination, type, source, 0);
  }

  @Override
  public <T> T sendReceive(Object value, int destination, Class<T> type, int source, int tag) {
    String text =
        "sendReceive(destination %s, %s, source %s, tag %s)"
            .formatted(
                member("destination", destination),
                type.getTypeName(),
                member("source", source),
                tag);
    Call call = pointToPoint(text, tag);
    return read(call, endpoint.sendReceive(call, destination, body(value), source), type);
  }

  @Override
  public <T> Message<T> receiveAny(Class<T> type, int tag) {
    Call call = pointToPoint("receiveAny(" + type.getTypeName() + ", tag " + tag + ")", tag);
    Content content = endpoint.receiveAny(call);
    int source = group.members().rankOf(content.stream().source());
    return new Message<>(source, read(call, content, type));
  }

  @SuppressWarnings("unchecked") // long.class is a Class<Long>
  private <T> T read(Call call, Content content, Class<T> type) {
    Object value = Encoded.read(content.body(), endpoint.codec());
    if (!MethodType.methodType(type).wrap().returnType().isInstance(value)) {
      ProcId source = endpoint.proc().world().proc(content.stream().source());
      throw endpoint.fail(
          call,
          Fault.of(
              source,
              "called send(%s, destination %s, tag %s), but %s called %s"
                  .formatted(
                      value.getClass().getTypeName(), index(), call.tag(), endpoint.proc(), call)));
    }
    return (T) value;
  }

  private Call pointToPoint(String text, int tag) {
    requireOwner();
    if (tag < 0) {
      throw new IllegalArgumentException("a tag must be >= 0, was " + tag);
    }
    return new Call(group, text, tag);
  }

  /**
   * Runs a collective. Any exception also fails the {@link Endpoint}, because the other ranks would
   * otherwise keep waiting.
   */
  @SuppressWarnings({"unchecked", "TypeParameterUnusedInFormals"}) // all members pass a T
  private <T> T collective(String text, Function<Collective, Object> algorithm) {
    requireOwner();
    Collective collective = new Collective(endpoint, new Call(group, text, Packet.COLLECTIVE));
    try {
      return (T) algorithm.apply(collective);
    } catch (Throwable e) {
      endpoint.fail(Fault.threw(endpoint.proc(), e));
      throw e;
    }
  }

  /** Throws IllegalStateException if the current thread may not communicate. */
  public void requireOwner() {
    if (owner.isPresent() && owner.get() != Thread.currentThread()) {
      throw new IllegalStateException(
          "%s: only the thread that runs the function may communicate, not %s"
              .formatted(endpoint.proc(), Thread.currentThread()));
    }
  }

  /**
   * Returns the type name on which all members of a collective must agree. That is just "value"
   * except for strings, primitives and primitive arrays, because members may pass different
   * subclasses.
   */
  private static String typeOf(Object value) {
    requireNonNull(value, "null can't be sent; use Optional.empty()");
    boolean isExact =
        value instanceof String
            || Primitive.ofArray(value).isPresent()
            || Primitive.ofBox(value).isPresent();
    return isExact ? value.getClass().getSimpleName() : "value";
  }

  private Body body(Object value) {
    return Encoded.of(value, endpoint.codec()).body();
  }

  private List<Body> bodies(List<?> values) {
    requireOneForEach("values", values.size());
    return values.stream().map(this::body).toList();
  }

  private void requireOneForEach(String what, int count) {
    if (count != size()) {
      throw new IllegalArgumentException(
          "needs %s %s, one for each member, but got %s".formatted(size(), what, count));
    }
  }

  private int member(String role, int index) {
    if (index < 0 || index >= size()) {
      throw new IllegalArgumentException(
          "the %s must be in 0..%s, was %s".formatted(role, size() - 1, index));
    }
    return index;
  }

  @Override
  public String toString() {
    return "member %s of %s%s on %s".formatted(index(), size(), group.qualifier(), endpoint.proc());
  }
}
