package io.rankmesh.internal.error;

import java.lang.reflect.InaccessibleObjectException;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/** Names the JVM option whose absence has caused an error. The JDK reveals it only in messages. */
public final class MissingOption {
  /** The option for each message, with references to the groups of its pattern. */
  private static final Map<Pattern, String> BY_MESSAGE =
      Map.of(
          Pattern.compile("Preview features are not enabled .*"),
          "--enable-preview",
          Pattern.compile("jdk[./]incubator[./](\\w+)[./].*"),
          "--add-modules=jdk.incubator.$1",
          Pattern.compile(".* module (\\S+) does not export (\\S+) to unnamed module .*"),
          "--add-exports=$1/$2=ALL-UNNAMED",
          Pattern.compile(
              ".* module (\\S+) does not \"(opens|exports) (\\S+)\" to unnamed module .*"),
          "--add-$2=$1/$3=ALL-UNNAMED");

  private MissingOption() {}

  /** Returns the option that would have prevented the error, if there is one. */
  public static Optional<String> of(Throwable error) {
    if (!(error instanceof LinkageError
        || error instanceof ReflectiveOperationException
        || error instanceof InaccessibleObjectException)) {
      return Optional.empty();
    }
    String message = String.valueOf(error.getMessage());
    return BY_MESSAGE.entrySet().stream()
        .filter(known -> known.getKey().matcher(message).matches())
        .map(known -> known.getKey().matcher(message).replaceFirst(known.getValue()))
        .findAny();
  }
}
