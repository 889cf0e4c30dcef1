package io.rankmesh.admin;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.EOFException;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

class StackTraceTest {
  @Test
  @DisplayName("the innermost cause of a Java exception is found, with the user's own code")
  void findsTheCauseOfAJavaException() {
    String output =
        """
        14:03:11 loading 3 files
        Exception in thread "main" java.lang.IllegalStateException: can't start
        \tat shop.Main.run(Main.java:12)
        \tat app//shop.Main.main(Main.java:5)
        Caused by: java.lang.NumberFormatException: For input string: 'x'
        \tat java.base/java.lang.Integer.parseInt(Integer.java:652)
        \tat shop.Loader.size(Loader.java:88)
        \tat shop.Main.run(Main.java:10)
        \t... 1 more
        bye\
        """;

    assertThat(StackTrace.find(output.lines().toList()).orElseThrow())
        .hasToString(
            "java.lang.NumberFormatException: For input string: 'x'"
                + " at shop.Loader.size(Loader.java:88)");
  }

  @Test
  @DisplayName("calls inside the libraries of the mesh are not the user's own code")
  void skipsLibraries() {
    String trace =
        """
        java.lang.IllegalArgumentException: no creator
        \tat com.fasterxml.jackson.databind.ObjectMapper.readValue(ObjectMapper.java:1)
        \tat tlschannel.impl.TlsChannelImpl.read(TlsChannelImpl.java:1)
        \tat shop.Loader.size(Loader.java:88)\
        """;

    assertThat(StackTrace.find(trace.lines().toList()).orElseThrow().frame())
        .contains("shop.Loader.size(Loader.java:88)");
  }

  @Test
  @DisplayName("a wrapped exception is summarized with its innermost cause, once")
  void namesTheInnermostCause() {
    Throwable innermost = new EOFException("shard 3");
    innermost.setStackTrace(
        new StackTraceElement[] {
          new StackTraceElement("java.io.DataInputStream", "readInt", "DataInputStream.java", 1),
          new StackTraceElement("shop.Loader", "read", "Loader.java", 88)
        });
    Throwable cause = new IOException("no batch", innermost);

    assertThat(StackTrace.of(new Error("can't\n  start", cause)))
        .hasToString(
            "java.lang.Error: can't start, caused by java.io.EOFException: shard 3"
                + " at shop.Loader.read(Loader.java:88)");
    assertThat(StackTrace.of(new Error(innermost)).error())
        .isEqualTo("java.lang.Error: java.io.EOFException: shard 3");
    assertThat(StackTrace.of(new Error("x".repeat(500), cause)).error())
        .endsWith("x ..., caused by java.io.EOFException: shard 3");
  }

  @Test
  @DisplayName("an exception whose causes form a cycle is summarized")
  void endsACycle() {
    Throwable first = new Error("first");
    first.initCause(new Error("second", first));

    assertThat(StackTrace.of(first).error()).startsWith("java.lang.Error: first");
  }

  @Test
  @DisplayName("a message of several lines does not hide the exception")
  void findsAnExceptionWithALongMessage() {
    List<String> output =
        List.of("java.lang.Error: one", "two", "three", "\tat shop.Main.main(Main.java:5)");

    assertThat(StackTrace.find(output).orElseThrow())
        .hasToString("java.lang.Error: one at shop.Main.main(Main.java:5)");
  }

  @Test
  @DisplayName("the exit of a JVM that ran out of memory is found, though it has no stack trace")
  void findsAJvmWithoutMemory() {
    List<String> output =
        List.of("Terminating due to java.lang.OutOfMemoryError: Java heap space", "");

    assertThat(StackTrace.find(output).orElseThrow())
        .hasToString("java.lang.OutOfMemoryError: Java heap space");
  }

  @Test
  @DisplayName("the last call in the user's own code of a Python program is found")
  void findsAPythonError() {
    String output =
        """
        [rank3]: Traceback (most recent call last):
        [rank3]:   File "/home/me/train.py", line 90, in <module>
        [rank3]:     main()
        [rank3]:   File "/home/me/train.py", line 42, in main
        [rank3]:     json.loads(text)
        [rank3]:     ^^^^^^^^^^^^^^^^
        [rank3]:   File "/usr/lib/python3.11/json/__init__.py", line 346, in loads
        [rank3]:     return _default_decoder.decode(s)
        [rank3]: json.decoder.JSONDecodeError: Expecting value: line 1 column 1 (char 0)\
        """;

    assertThat(StackTrace.find(output.lines().toList()).orElseThrow())
        .hasToString(
            "json.decoder.JSONDecodeError: Expecting value: line 1 column 1 (char 0)"
                + " at main(train.py:42)");
  }

  @Test
  @DisplayName("output without an exception has none")
  void findsNothingInOtherOutput() {
    assertThat(StackTrace.find(List.of("ls: cannot access 'data': No such file or directory", "")))
        .isEmpty();
    assertThat(StackTrace.find(List.of())).isEmpty();
  }

  @Test
  @DisplayName("PA-14: an exception has no frame unless one is in the user's code")
  void findsNoFrameInLibraries() {
    Throwable thrown = new Error();
    thrown.setStackTrace(
        new StackTraceElement[] {
          new StackTraceElement("java.lang.Integer", "parseInt", "Integer.java", 1)
        });

    assertThat(StackTrace.of(thrown).frame()).isEmpty();
  }

  @Test
  void survivesALineOfThousandsOfDottedWords() {
    List<String> output = List.of("a.".repeat(8000), "\tat shop.Cart.add(Cart.java:3)");

    assertThat(StackTrace.find(output)).isEmpty();
  }
}
