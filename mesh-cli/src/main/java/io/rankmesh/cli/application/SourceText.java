package io.rankmesh.cli.application;

import io.rankmesh.internal.settings.TextFiles;
import java.io.IOException;
import java.nio.file.Path;
import javax.lang.model.SourceVersion;
import javax.tools.SimpleJavaFileObject;

/** A source file as the compiler reads it. */
final class SourceText extends SimpleJavaFileObject {
  private final Path file;
  private final boolean isLaunched;

  /**
   * @param isLaunched whether it is the file that the user runs, which may have any name
   */
  SourceText(Path file, boolean isLaunched) {
    super(file.toUri(), Kind.SOURCE);
    this.file = file;
    this.isLaunched = isLaunched;
  }

  Path file() {
    return file;
  }

  /**
   * @throws IllegalArgumentException if the file is not in UTF-8
   */
  @Override
  public String getCharContent(boolean ignoreEncodingErrors) throws IOException {
    String text = TextFiles.read(file);
    return isLaunched ? text.replaceFirst("\\A#!.*", "") : text;
  }

  @Override
  public String getName() {
    Path current = Path.of("").toAbsolutePath();
    return (file.startsWith(current) ? current.relativize(file) : file).toString();
  }

  @Override
  public boolean isNameCompatible(String simpleName, Kind kind) {
    return isLaunched
        ? kind == Kind.SOURCE && SourceVersion.isIdentifier(simpleName)
        : super.isNameCompatible(simpleName, kind);
  }
}
