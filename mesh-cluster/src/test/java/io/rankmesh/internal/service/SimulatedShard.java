package io.rankmesh.internal.service;

import io.rankmesh.Reply;
import io.rankmesh.actor.FailureCause;
import io.rankmesh.internal.ask.Affinity;
import io.rankmesh.internal.ask.Fanout;
import io.rankmesh.internal.ask.ReplySink;
import io.rankmesh.internal.messaging.Directory;
import io.rankmesh.internal.messaging.Receivers;
import io.rankmesh.internal.messaging.ReplicaGroups;
import io.rankmesh.internal.service.core.ReplicaSet;
import io.rankmesh.topology.Shape;
import io.rankmesh.topology.Slice;
import io.rankmesh.topology.WorldId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import java.util.stream.IntStream;

/** The replicas of one shard and one node's reads of them, in virtual milliseconds. */
final class SimulatedShard {
  static final long TIMEOUT = 1000;

  long timeout = TIMEOUT;
  Supplier<Affinity> affinities = () -> Affinity.NONE;

  final List<Member> members = new ArrayList<>();
  final List<Read> reads = new ArrayList<>();
  private final ReplicaSet replicas = new ReplicaSet(0);
  private final PriorityQueue<Event> events =
      new PriorityQueue<>(Comparator.comparingLong(Event::at).thenComparingLong(Event::number));
  private long now;
  private long numbers;

  private record Event(long at, long number, Runnable action) {}

  enum State {
    UP,
    /** It has crashed, and nobody knows. It sends no further reply. */
    SILENT,
    REFUSING,
    /** The control plane has reported that it is unreachable. */
    UNREACHABLE
  }

  static final class Member {
    String node;
    State state = State.UP;
    ToLongFunction<Read> millis = read -> 10;
    boolean isConcurrent;
    boolean alwaysThrows;
    Predicate<Read> errs = read -> false;
    boolean skips;
    boolean isBelievedToLoad;
    boolean isBelievedToFail;
    int received;
    private long busyUntil;
  }

  SimulatedShard(int replicaCount) {
    for (int rank = 0; rank < replicaCount; rank++) {
      members.add(new Member());
      members.get(rank).node = "node" + rank;
    }
  }

  void in(long millis, Runnable action) {
    events.add(new Event(now + millis, numbers++, action));
  }

  /** Schedules reads, the first one for now. */
  void send(int count, long interval, Kind kind) {
    for (int i = 0; i < count; i++) {
      in(i * interval, () -> reads.add(new Read(kind)));
    }
  }

  /** Runs until all reads have ended, and returns them. */
  List<Read> run() {
    reads.clear();
    members.forEach(member -> member.received = 0);
    for (Event event = events.poll(); event != null; event = events.poll()) {
      now = event.at();
      event.action().run();
    }
    return List.copyOf(reads);
  }

  enum Kind {
    GOOD,
    /** Makes any member throw. */
    MALFORMED,
    /** Keeps any member busy for longer than the timeout. */
    ENDLESS,
    /** Gets an error reply. */
    INVALID
  }

  /** Plays the gather of one read. */
  final class Read implements Fanout.Outlet {
    final Kind kind;
    final Set<Integer> asked = new HashSet<>();
    final Set<Integer> withdrawn = new HashSet<>();
    final Set<Integer> overtaken = new HashSet<>();
    Reply<Integer> result;
    long latency;
    private final long sentAt = now;
    private final Set<Integer> open = new HashSet<>();
    private final Set<Integer> begun = new HashSet<>();
    private final ReplicaRead<Integer, ?> read;
    private boolean isOver;

    private Read(Kind kind) {
      this.kind = kind;
      read =
          new ReplicaRead<>(
              Receivers.of(
                  _ -> new Directory.Location.ComingBack(/* hasHost= */ true),
                  new WorldId("index"),
                  Slice.all(Shape.of(1)),
                  new ReplicaGroups(/* count= */ 1, _ -> IntStream.range(0, members.size()))),
              rank -> replicas,
              rank ->
                  Optional.of(members.get(rank))
                      .filter(
                          member -> member.state != State.UNREACHABLE && !member.isBelievedToLoad)
                      .filter(member -> !member.isBelievedToFail)
                      .map(member -> member.node),
              rank -> members.get(rank).isBelievedToFail,
              affinities.get(),
              ReplySink.<Integer>stream((shard, reply) -> {
                result = reply;
                latency = now - sentAt;
              }));
      event(timeout, this::expire);
      read.start(this);
    }

    boolean isAnswered() {
      return result instanceof Reply.Value;
    }

    private void event(long delay, Runnable change) {
      in(
          delay,
          () -> {
            change.run();
            read.advance();
          });
    }

    private void expire() {
      isOver = true;
      Set.copyOf(open).forEach(rank -> fail(rank, new FailureCause.NoReply("timed out")));
    }

    private void fail(int rank, FailureCause cause) {
      end(rank, new Reply.Failure<>(rank, cause, rank + ": " + cause));
    }

    private void end(int rank, Reply<Integer> reply) {
      if (open.remove(rank)) {
        read.onReply(rank, reply);
      }
    }

    @Override
    public void send(int... positions) {
      for (int rank : positions) {
        asked.add(rank);
        open.add(rank);
        Member member = members.get(rank);
        member.received++;
        long start = member.isConcurrent ? now : Math.max(now, member.busyUntil);
        if (member.state == State.UP && start < sentAt + timeout) {
          member.busyUntil =
              start + (kind == Kind.ENDLESS ? 2 * timeout : member.millis.applyAsLong(this));
          in(start - now, () -> begin(rank));
          event(member.busyUntil - now, () -> finish(rank));
        }
      }
    }

    private void begin(int rank) {
      if (members.get(rank).state == State.UP) {
        begun.add(rank);
      }
    }

    private void finish(int rank) {
      if (members.get(rank).state != State.UP) {
        return;
      }
      if (kind == Kind.MALFORMED || members.get(rank).alwaysThrows) {
        fail(rank, new FailureCause.ActorTerminated("has thrown"));
      } else if (members.get(rank).skips) {
        fail(rank, new FailureCause.Overloaded(Duration.ZERO));
      } else if (kind == Kind.INVALID || members.get(rank).errs.test(this)) {
        fail(rank, new FailureCause.ErrorReply("invalid", Optional.empty()));
      } else {
        end(rank, new Reply.Value<>(rank));
      }
    }

    @Override
    public void whenRefused(int position, Runnable action) {
      if (members.get(position).state == State.REFUSING) {
        event(0, action);
      }
    }

    @Override
    public void withdrawAsOvertaken(int position) {
      overtaken.add(position);
      withdraw(position);
    }

    @Override
    public void withdraw(int position) {
      withdrawn.add(position);
      if (members.get(position).state == State.REFUSING) {
        event(0, () -> fail(position, new FailureCause.MemberUnavailable("withdrawn")));
      }
    }

    @Override
    public IntFunction<String> members() {
      return _ -> "";
    }

    @Override
    public void ping(int position, Runnable onAnswer) {
      if (members.get(position).state == State.UP) {
        in(1, onAnswer);
      }
    }

    @Override
    public boolean hasBegun(int position) {
      return begun.contains(position);
    }

    @Override
    public void after(long delay, Runnable action) {
      event(TimeUnit.NANOSECONDS.toMillis(delay + 999_999), action);
    }

    @Override
    public int[] positions() {
      return IntStream.range(0, members.size()).toArray();
    }

    @Override
    public long now() {
      return TimeUnit.MILLISECONDS.toNanos(now);
    }

    @Override
    public long timeout() {
      return TimeUnit.MILLISECONDS.toNanos(timeout);
    }

    @Override
    public boolean isOver() {
      return isOver;
    }
  }
}
