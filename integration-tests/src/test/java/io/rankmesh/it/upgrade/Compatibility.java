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
  /** Returns each change that breaks a rule, with what to do instead. */
  List<String> violations(Set<String> now) {
    Set<String> types =
        baseline.stream().map(line -> line.split(" ")[0]).collect(Collectors.toSet());
    Stream<String> removed =
        baseline.stream()
            .filter(line -> !now.contains(line) && !line.startsWith("REVISION "))
            .map(line -> "- " + line + "\n  " + whyNotRemoved(line));
    Stream<String> added =
        now.stream()
            .filter(line -> !baseline.contains(line) && types.contains(line.split(" ")[0]))
            .flatMap(
                line -> whyNotAdded(line, now).map(why -> "+ " + line + "\n  " + why).stream());
    return Stream.concat(removed, added).sorted().toList();
  }

  private static String whyNotRemoved(String line) {
    if (line.startsWith("PROTOCOL ")) {
      return "Nodes of the baseline refuse another protocol. If that is meant, freeze a new baseline.";
    } else if (line.startsWith("CLASS ")) {
      return "Akka or the JDK writes the name of this class. Keep its name and its fields.";
    } else if (line.contains(" property ")) {
      return "Older nodes need this property. Keep it and its type, and add an Optional one beside"
          + " it. To rename it in Java only, give it @JsonProperty with the old name.";
    }
    return "Older nodes still send or store this. Keep it, with its name on the wire. The Java name"
        + " is free to change, with @JsonTypeName on a type or @JsonProperty on a constant.";
  }

  private Optional<String> whyNotAdded(String line, Set<String> now) {
    String[] words = line.split(" ");
    if (words[1].equals("property") && !words[3].startsWith("Optional<")) {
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
