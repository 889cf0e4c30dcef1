package io.rankmesh.it.upgrade;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The rules by which the protocol may change, so that nodes of the baseline and of a later version
 * can read each other's messages and stores.
 *
 * @param baseline the lines of the baseline's {@link ProtocolListing}
 */
record Compatibility(Set<String> baseline) {
  /**
   * The records that a node compares with a copy from another node, to see whether both mean the
   * same thing, and the records inside them.
   */
  static final Set<String> IDENTIFIERS =
      Set.of(
          "change.generation",
          "cluster-node",
          "code-jar",
          "epoch.record-version",
          "host-node",
          "incarnation",
          "location",
          "packet.stream",
          "proc-incarnation",
          "service-layout",
          "service-report.plan-id",
          "stored.store-id",
          "stored.term",
          "stored.voter",
          "update.version",
          "world-ref");

  /**
   * Returns each change that breaks a rule, with what to do instead. If types are missing, returns
   * only those, because the other changes may follow from that.
   */
  List<String> violations(Set<String> now) {
    Set<String> types = typesOf(baseline);
    Set<String> present = typesOf(now);
    if (!present.containsAll(types)) {
      return types.stream()
          .filter(type -> !present.contains(type))
          .sorted()
          .map(type ->
              "- %1$s\n  Older nodes still send or store this type. Keep it, under any Java name, with @JsonTypeName(\"%1$s\")."
                  .formatted(type))
          .toList();
    }
    Stream<String> removed =
        baseline.stream()
            .filter(line -> !now.contains(line) && !line.startsWith("REVISION "))
            .map(line -> "- " + line + "\n  " + whyNotRemoved(line));
    Stream<String> added =
        now.stream()
            .filter(line -> !baseline.contains(line) && types.contains(line.split(" ")[0]))
            .flatMap(
                line -> whyNotAdded(line, now).map(why -> "+ " + line + "\n  " + why).stream());
    return Stream.concat(removed.sorted(), added.sorted()).toList();
  }

  private static Set<String> typesOf(Set<String> lines) {
    return lines.stream().map(line -> line.split(" ")[0]).collect(Collectors.toSet());
  }

  private static String whyNotRemoved(String line) {
    if (line.startsWith("PROTOCOL ")) {
      return "Nodes of the baseline refuse another protocol. If that is meant, freeze a new baseline.";
    } else if (line.startsWith("CLASS ")) {
      return "Other versions know this class by its Java name. Keep that name, and all that is listed.";
    } else if (line.startsWith("ORDER ")) {
      return "Jobs send the ordinals of these constants. Keep their order.";
    } else if (line.contains(" property ")) {
      return "Older nodes need this property. Keep it and its type, and add an Optional one beside"
          + " it. To rename it in Java only, give it @JsonProperty with the old name.";
    }
    return "Older nodes still send or store this. Keep it. To rename a constant in Java only, give it @JsonProperty with the old name.";
  }

  private Optional<String> whyNotAdded(String line, Set<String> now) {
    String[] words = line.split(" ");
    boolean isNewProperty = words[1].equals("property") && !isRetyped(words);
    if (isNewProperty && IDENTIFIERS.contains(words[0])) {
      return Optional.of(
          "Nodes compare this record with each other's copies, and that of an older node would lack"
              + " the property. Add it to a message or record that contains this one instead.");
    }
    if (isNewProperty && !words[3].startsWith("Optional<")) {
      return Optional.of(
          "Older nodes don't send or store this property. Make it Optional, with a meaning for empty.");
    }
    if (words[1].equals("variant") && !hasFallback(words[0]) && !isGated(words, now)) {
      return Optional.of(
          "Older nodes can't read a message with this variant. Add an Optional property or a new"
              + " message instead. Or raise mesh.protocol-revision, mark the variant with @Since,"
              + " and use it only behind a FeatureGate.");
    }
    return Optional.empty();
  }

  /** Returns whether the baseline has this property too, whose old type is reported as removed. */
  private boolean isRetyped(String[] words) {
    String start = String.join(" ", words[0], words[1], words[2]);
    return baseline.stream().anyMatch(line -> line.startsWith(start));
  }

  private boolean hasFallback(String type) {
    return baseline.stream().anyMatch(line -> line.startsWith(type + " fallback "));
  }

  /** Returns whether a variant belongs to a revision that exists, and that the baseline lacks. */
  private boolean isGated(String[] words, Set<String> now) {
    int since = words.length > 3 ? Integer.parseInt(words[4]) : 0;
    return since > revision(baseline) && since <= revision(now);
  }

  private static int revision(Set<String> lines) {
    return lines.stream()
        .filter(line -> line.startsWith("REVISION "))
        .mapToInt(line -> Integer.parseInt(line.split(" ")[1]))
        .findFirst()
        .orElseThrow();
  }
}
