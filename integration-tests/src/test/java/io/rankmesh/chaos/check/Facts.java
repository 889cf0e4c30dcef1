package io.rankmesh.chaos.check;

import io.rankmesh.chaos.fact.Entry;
import io.rankmesh.chaos.fact.Fact;
import io.rankmesh.chaos.fact.Fact.Milestone;
import io.rankmesh.chaos.fact.MessageId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Builds the facts of a run by hand, with times in seconds. */
final class Facts {
  static final String A = "ring[0]~100.a";
  static final String B = "ring[1]~101.b";
  static final long LARGE = 1_000_000;
  static final Bounds BOUNDS = Bounds.of(Duration.ofMillis(2_500)); // 36 s for an outcome
  private static final double BEAT = 0.2;

  private final List<Entry> entries = new ArrayList<>();

  /** Returns the facts of two instances that run for 100 s and send ten messages to each other. */
  static Facts clean() {
    Facts facts = new Facts();
    facts.life(A, 1, 0, 100).life(B, 1, 0, 100);
    for (int number = 1; number <= 10; number++) {
      facts.delivered(A, B, number, 10 + number).delivered(B, A, number, 10 + number);
    }
    return facts;
  }

  static MessageId message(String sender, String receiver, long number) {
    return new MessageId(sender, receiver.split("~")[0], number);
  }

  Facts at(double seconds, Fact fact) {
    return at(seconds, 1, fact);
  }

  private Facts at(double seconds, long pid, Fact fact) {
    long nanos = (long) (seconds * 1e9);
    String where = "facts.log:" + (entries.size() + 1);
    entries.add(new Entry(nanos, nanos / 1000, pid, fact, where));
    return this;
  }

  /** Adds an instance that starts and runs until the end. */
  Facts life(String instance, long start, double from, double to) {
    String name = instance.split("~")[0];
    String proc = name.contains("[") ? name : "";
    return at(from, new Fact.Started(instance, proc, start, 7 + start)).beats(instance, from, to);
  }

  Facts beats(String instance, double from, double to) {
    for (double at = from + BEAT; at <= to; at += BEAT) {
      at(at, Long.parseLong(instance.split("[~.]")[1]), new Fact.Beat(instance));
    }
    return this;
  }

  Facts sent(String sender, String receiver, long number, double at) {
    Fact.Route route = sender.contains("[") ? Fact.Route.BY_NAME : Fact.Route.CAST;
    return at(at, new Fact.Sent(message(sender, receiver, number), route, 0));
  }

  Facts asked(String sender, String receiver, long number, double at) {
    return at(at, new Fact.Sent(message(sender, receiver, number), Fact.Route.ASK, 0));
  }

  Facts replied(String sender, String receiver, long number, long bytes, double at) {
    return at(at, new Fact.Replied(message(sender, receiver, number), bytes));
  }

  /** Adds a request that is delivered and gets a large reply. */
  Facts answered(String sender, String receiver, long number, double at) {
    return asked(sender, receiver, number, at)
        .received(sender, receiver, number, at + 0.01)
        .replied(sender, receiver, number, LARGE, at + 0.02);
  }

  Facts received(String sender, String receiver, long number, double at) {
    return at(at, new Fact.Received(receiver, message(sender, receiver, number)));
  }

  Facts delivered(String sender, String receiver, long number, double at) {
    return sent(sender, receiver, number, at).received(sender, receiver, number, at + 0.01);
  }

  Facts returned(String sender, String receiver, long number, boolean certain, double at) {
    String reason = certain ? "NodeUnreachable" : "Unknown";
    return at(at, new Fact.Returned(message(sender, receiver, number), certain, reason));
  }

  Facts obeyed(String agent, long epoch, double at) {
    return at(at, new Fact.Obeyed(agent, "SpawnProc", epoch));
  }

  Facts decided(long pid, long epoch, double at) {
    return at(at, pid, new Fact.Decided(epoch, "world ring: LIVE"));
  }

  Facts known(String instance, long start, boolean alive, double at) {
    String proc = instance.split("~")[0];
    return at(at, new Fact.Known(proc, start, 7 + start, alive));
  }

  Facts reached(Milestone milestone, double at) {
    return at(at, new Fact.Reached(milestone, "as it says"));
  }

  Verdict verdict() {
    return new Checker(BOUNDS).judge(entries);
  }

  List<Entry> entries() {
    return entries;
  }
}
