package io.rankmesh.cli.application;

import static java.util.stream.Collectors.joining;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.tools.Diagnostic;
import javax.tools.JavaFileObject;

/** Says what to add to {@code mesh run}, for those errors of the compiler that an option cures. */
final class CompileAdvice {
  private static final Pattern HIDDEN =
      Pattern.compile(
          "package (\\S+) is declared in module ([^\\s,]+), which (is not in the module graph|does not export it)");

  private CompileAdvice() {}

  /** Returns each remedy after a semicolon, or nothing if only the source can be at fault. */
  static String about(List<Diagnostic<? extends JavaFileObject>> messages) {
    return messages.stream()
        .filter(message -> message.getKind() == Diagnostic.Kind.ERROR)
        .flatMap(error -> remedy(error).stream())
        .distinct()
        .map(remedy -> "; " + remedy)
        .collect(joining());
  }

  private static Optional<String> remedy(Diagnostic<? extends JavaFileObject> error) {
    String code = String.valueOf(error.getCode());
    if (code.startsWith("compiler.err.preview.feature.disabled")
        || code.equals("compiler.err.is.preview")) {
      return Optional.of("add --driver-option=--enable-preview");
    }
    Matcher hidden = HIDDEN.matcher(error.getMessage(Locale.ROOT));
    if (hidden.find()) {
      return Optional.of(
          hidden.group(3).endsWith("graph")
              ? "add --driver-option=--add-modules=" + hidden.group(2)
              : "add --driver-option=--add-exports=%s/%s=ALL-UNNAMED"
                  .formatted(hidden.group(2), hidden.group(1)));
    }
    // Outside an import, a misspelt name such as system.out is reported as a package too.
    return code.equals("compiler.err.doesnt.exist") && isInImport(error)
        ? Optional.of("if the missing package is in a library, name its jar with --class-path")
        : Optional.empty();
  }

  private static boolean isInImport(Diagnostic<? extends JavaFileObject> error) {
    try {
      String before =
          error.getSource().getCharContent(true).toString().substring(0, (int) error.getPosition());
      return before.substring(before.lastIndexOf(';') + 1).matches("(?s).*\\bimport\\s[\\w\\s.]*");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
