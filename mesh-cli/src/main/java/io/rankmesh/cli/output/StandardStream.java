package io.rankmesh.cli.output;

import io.rankmesh.internal.os.Processes;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.lang.ProcessBuilder.Redirect;
import java.nio.channels.Channels;
import java.nio.channels.WritableByteChannel;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.OptionalInt;

/** The file descriptors 1 and 2 of this process, and what they are connected to. */
public enum StandardStream {
  STDOUT(1),
  STDERR(2);

  // File types of stat(2).
  private static final int S_IFMT = 0170000;
  private static final int S_IFIFO = 0010000;
  private static final int S_IFCHR = 0020000;
  private static final int S_IFSOCK = 0140000;

  private static volatile List<PrintStream> systemStreams = List.of();

  private final int number;

  StandardStream(int number) {
    this.number = number;
  }

  /**
   * Remembers the original {@link System#out} and {@link System#err}. If a command such as {@code
   * mesh top} replaces them, output goes to the replacements instead of the file descriptors.
   */
  public static void rememberSystemStreams() {
    systemStreams = List.of(System.out, System.err);
  }

  /**
   * Keeps code in this JVM from closing the descriptors through {@link System#out} or {@link
   * System#err}. Java would reopen them on {@code /dev/null}, and the output of the ranks would be
   * lost.
   */
  public static void keepOpen() {
    System.setOut(STDOUT.unclosable(System.out));
    System.setErr(STDERR.unclosable(System.err));
    rememberSystemStreams();
  }

  PrintStream unclosable(PrintStream original) {
    String encoding =
        System.getProperty(this + ".encoding", System.getProperty("sun." + this + ".encoding", ""));
    Charset charset = encoding.isEmpty() ? Charset.defaultCharset() : Charset.forName(encoding);
    OutputStream unclosable =
        new FilterOutputStream(original) {
          @Override
          public void write(byte[] bytes, int from, int count) throws IOException {
            out.write(bytes, from, count);
          }

          @Override
          public void flush() throws IOException {
            if (original.checkError()) { // flushes, and is the only sign of a failed write
              throw new IOException("can't write to " + StandardStream.this);
            }
          }

          @Override
          public void close() throws IOException {
            flush();
          }
        };
    // Use a plain PrintStream. A subclass would write a line and its newline separately, and a
    // rank's output could come between the two.
    return new PrintStream(unclosable, true, charset);
  }

  /** Returns whether both streams lead to the same file, pipe or terminal. */
  static boolean areMerged() {
    if (STDOUT.isReplaced() || STDERR.isReplaced()) {
      return System.out.equals(System.err);
    }
    try {
      return Files.isSameFile(STDOUT.path(), STDERR.path());
    } catch (IOException e) {
      return false;
    }
  }

  /**
   * Returns whether this is a terminal. {@link System#console} can't tell: it also depends on
   * stdin, and on some JDKs it exists for redirected output.
   */
  public boolean isTerminal() {
    if (fileType().orElse(S_IFCHR) != S_IFCHR) {
      return false;
    }
    try {
      Process test =
          new ProcessBuilder("/bin/sh", "-c", "test -t " + number)
              .redirectOutput(Redirect.INHERIT)
              .redirectError(Redirect.INHERIT)
              .start();
      return Processes.await(test) == 0;
    } catch (IOException e) {
      return false;
    }
  }

  /** Returns whether this is a pipe or a socket. Writes to those fail when the reader is gone. */
  boolean isPipe() {
    return fileType().stream().anyMatch(type -> type == S_IFIFO || type == S_IFSOCK);
  }

  /**
   * Returns an unbuffered channel. Unlike a stream, it tells how much a non-blocking descriptor has
   * accepted. An interrupt of the writing thread closes the descriptor.
   */
  WritableByteChannel channel() {
    return isReplaced()
        ? Channels.newChannel(printStream())
        : new FileOutputStream(this == STDOUT ? FileDescriptor.out : FileDescriptor.err)
            .getChannel();
  }

  private boolean isReplaced() {
    return !systemStreams.contains(printStream());
  }

  private PrintStream printStream() {
    return this == STDOUT ? System.out : System.err;
  }

  private OptionalInt fileType() {
    try {
      return OptionalInt.of((int) Files.getAttribute(path(), "unix:mode") & S_IFMT);
    } catch (IOException | UnsupportedOperationException e) {
      return OptionalInt.empty();
    }
  }

  private Path path() {
    return Path.of("/dev/fd/" + number);
  }

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}
