package io.rankmesh.topology;

/**
 * Thrown for text that is not a valid name. The message contains the position of the error, from 0,
 * and what was expected there.
 */
public final class MalformedNameException extends IllegalArgumentException {
  private static final long serialVersionUID = 1L;

  MalformedNameException(String text, int position, String expected) {
    super("\"" + text + "\": expected " + expected + " at position " + position);
  }
}
