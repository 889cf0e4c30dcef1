package io.rankmesh.internal.messaging;

import io.rankmesh.topology.Labels;
import java.util.OptionalInt;
import java.util.concurrent.ThreadLocalRandom;

/**
 * What an ask tells its receivers about its session. It travels as a label, which a node of an
 * earlier version ignores.
 *
 * @param priority as the caller has chosen it
 * @param seed random; orders the sessions of one priority in the same way on all nodes
 * @param phase how many asks of the session have got values before this one, one after the other
 * @param age how much of the timeout had passed when this ask was sent, in nanoseconds
 * @param reserve how much of it the later asks are likely to need
 * @param affinity selects the replicas for the reads on behalf of this ask
 */
public record SessionHeader(
    int priority, int seed, int phase, long age, long reserve, OptionalInt affinity) {
  private static final String LABEL = "mesh-session";

  private static final String MEMBER_LABEL = "mesh-member";

  /** Returns the labels by which the replies of a new member differ from those of all others. */
  static Labels ofNewMember() {
    return Labels.of(MEMBER_LABEL, Long.toHexString(ThreadLocalRandom.current().nextLong()));
  }

  /** Returns who has sent a reply to a session; an empty text if its node is too old to say. */
  public static String memberOf(Labels reply) {
    return reply.entries().getOrDefault(MEMBER_LABEL, "");
  }

  /** Returns the header of a request. An ask without a session is a session of its own. */
  static SessionHeader of(Labels labels, String ask) {
    String text = labels.isEmpty() ? null : labels.entries().get(LABEL);
    if (text == null) {
      return new SessionHeader(
          0, ask.hashCode(), /* phase= */ 0, /* age= */ 0, /* reserve= */ 0, OptionalInt.empty());
    }
    String[] fields = text.split(",", -1); // a later version may append further ones
    return new SessionHeader(
        Integer.parseInt(fields[0]),
        Integer.parseInt(fields[1]),
        Integer.parseInt(fields[2]),
        Long.parseLong(fields[3]),
        Long.parseLong(fields[4]),
        fields[5].isEmpty() ? OptionalInt.empty() : OptionalInt.of(Integer.parseInt(fields[5])));
  }

  public Labels addTo(Labels labels) {
    String replicas = affinity.isPresent() ? Integer.toString(affinity.getAsInt()) : "";
    String text = priority + "," + seed + "," + phase + "," + age + "," + reserve + "," + replicas;
    return labels.isEmpty() ? Labels.of(LABEL, text) : labels.with(LABEL, text);
  }
}
