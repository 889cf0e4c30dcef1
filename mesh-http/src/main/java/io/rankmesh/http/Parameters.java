package io.rankmesh.http;

import static akka.http.javadsl.server.Directives.parameterList;
import static io.rankmesh.http.HttpProblem.badRequest;

import akka.http.javadsl.server.Route;
import io.rankmesh.internal.settings.Values;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * The query parameters of a request. Unknown names are refused, so that a typo cannot silently
 * select a default.
 */
final class Parameters {
  private final Map<String, String> values = new HashMap<>();

  private Parameters(List<String> known, List<Map.Entry<String, String>> given) {
    for (Map.Entry<String, String> entry : given) {
      if (!known.contains(entry.getKey())) {
        throw badRequest(
            "parameter %s: unknown; this path accepts %s".formatted(entry.getKey(), known));
      }
      if (values.put(entry.getKey(), entry.getValue()) != null) {
        throw badRequest("parameter %s: given twice; pass one value".formatted(entry.getKey()));
      }
    }
  }

  /** Extracts the query, which may contain only these parameters. */
  static Route query(List<String> known, Function<Parameters, Route> inner) {
    return parameterList(given -> inner.apply(new Parameters(known, given)));
  }

  Optional<String> text(String name) {
    return Optional.ofNullable(values.get(name));
  }

  /** Returns one of these choices in any letter case, or throws {@link HttpProblem}. */
  Optional<String> choice(String name, List<String> choices) {
    return parsed(name, text -> Values.choice(text, choices));
  }

  /** Returns what a parser makes of a parameter, or throws {@link HttpProblem}. */
  <T> Optional<T> parsed(String name, Function<String, T> parser) {
    try {
      return text(name).map(parser);
    } catch (IllegalArgumentException e) {
      throw badRequest("parameter " + name + ": " + e.getMessage());
    }
  }

  /** Returns an integer in {@code min..max}, or throws {@link HttpProblem}. */
  Optional<Integer> integer(String name, int min, int max) {
    return text(name).map(text -> integer(name, text, min, max));
  }

  static int integer(String name, String text, int min, int max) {
    try {
      return Values.integer(text, min, max);
    } catch (IllegalArgumentException e) {
      throw badRequest(name + " " + text + ": must be a number in " + min + ".." + max);
    }
  }
}
