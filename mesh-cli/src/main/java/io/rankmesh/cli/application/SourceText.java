package io.rankmesh.cli.application;

import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.Path;
import javax.lang.model.SourceVersion;
import javax.tools.SimpleJavaFileObject;

/** A source file as the compiler reads it. */
final class SourceText extends SimpleJavaFileObject {
  private static final String BYTE_ORDER_MARK = "\uFEFF";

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
    String text;
    try {
      text = Files.readString(file);
    } catch (CharacterCodingException e) {
      throw notUtf8();
    }
    if (text.contains(";\0")) { // UTF-16 without a byte order mark
      throw notUtf8();
    }
    text = text.startsWith(BYTE_ORDER_MARK) ? text.substring(1) : text;
    return isLaunched ? text.replaceFirst("\\A#!.*", "") : text;
  }

  private IllegalArgumentException notUtf8() {
    return new IllegalArgumentException(
        getName() + " is not in UTF-8, but perhaps in UTF-16 or Windows-1252; save it as UTF-8");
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
