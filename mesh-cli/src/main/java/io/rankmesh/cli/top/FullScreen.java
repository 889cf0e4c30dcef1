package io.rankmesh.cli.top;

import io.rankmesh.internal.os.Processes;
import java.io.IOError;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import org.jline.keymap.BindingReader;
import org.jline.keymap.KeyMap;
import org.jline.terminal.Attributes;
import org.jline.terminal.Attributes.ControlChar;
import org.jline.terminal.Attributes.InputFlag;
import org.jline.terminal.Attributes.LocalFlag;
import org.jline.terminal.Size;
import org.jline.terminal.Terminal;
import org.jline.terminal.TerminalBuilder;
import org.jline.terminal.TerminalBuilder.SystemOutput;
import org.jline.utils.AttributedString;
import org.jline.utils.Display;
import org.jline.utils.InfoCmp.Capability;
import org.jline.utils.ShutdownHooks;
import org.jline.utils.Signals;

/**
 * Draws on the whole terminal and reads keys, until it is closed or the JVM exits. The terminal is
 * restored on exit, and while the process is suspended.
 */
final class FullScreen implements AutoCloseable {
  private static final String TYPED = "typed";
  private static final String INTERRUPT = "interrupt";
  private static final String SUSPEND = "suspend";
  private static final String THIS_PROCESS = Long.toString(ProcessHandle.current().pid());
  private static final String PROCESS_GROUP = "0";
  private static final long KEY_TIMEOUT_MS = 100;

  private final BlockingQueue<Runnable> tasks = new LinkedBlockingQueue<>();
  private final ShutdownHooks.Task onExit = this::restore;
  private final Terminal terminal;
  private final Attributes before;
  private final Display display;
  private boolean hasQuit; // used by the thread of the view
  private boolean isShown; // guarded by this
  private boolean isClosed; // guarded by this

  private FullScreen() throws IOException {
    // Otherwise the key reader changes the terminal's settings, even after they are restored.
    System.setProperty(TerminalBuilder.PROP_NON_BLOCKING_READS, "false");
    // Otherwise Ctrl-Z arrives twice: as a key, and as a signal.
    System.setProperty(TerminalBuilder.PROP_SOFTWARE_SIGNALS, "false");
    ShutdownHooks.add(onExit); // before the terminal's own hook, which closes it
    try {
      terminal =
          TerminalBuilder.builder()
              .systemOutput(SystemOutput.SysOut)
              .exec(true)
              .jni(false)
              .dumb(false)
              .graphemeCluster(false) // a late reply to its query would be read as keys
              .nativeSignals(false) // SIGINT would end the JVM without its shutdown hooks
              .build();
    } catch (IOException | RuntimeException e) {
      ShutdownHooks.remove(onExit);
      throw e;
    }
    before = terminal.getAttributes();
    display = new Display(terminal, true);
    // Without native signals, the terminal does not call its own handlers.
    Signals.register("WINCH", () -> post(() -> {}));
    Signals.register("TSTP", () -> post(() -> suspend(THIS_PROCESS)));
    Signals.register("CONT", () -> post(this::enter)); // also after SIGSTOP
  }

  /** Returns the screen; empty if the input or the output is not a capable terminal. */
  static Optional<FullScreen> open() {
    String type = System.getenv().getOrDefault("TERM", "dumb");
    if (type.startsWith("dumb")) {
      return Optional.empty();
    }
    try {
      return Optional.of(new FullScreen());
    } catch (IOException | IllegalStateException e) {
      return Optional.empty();
    }
  }

  /** Truncates or pads the list to this number of lines. */
  static void resize(List<AttributedString> lines, int rows) {
    while (lines.size() < rows) {
      lines.add(AttributedString.EMPTY);
    }
    lines.subList(Math.max(0, rows), lines.size()).clear();
  }

  /** Runs a task on the thread of the view, then draws the view again. */
  void post(Runnable task) {
    tasks.add(task);
  }

  /**
   * Shows a view until the user quits, or until the connection to the terminal is lost. Only the
   * calling thread uses the view.
   */
  void show(TopView view) {
    enter();
    Thread keys = new Thread(() -> readKeys(view), "keys");
    keys.setDaemon(true);
    keys.start();
    while (!hasQuit) {
      draw(view);
      try {
        for (Runnable next = tasks.take(); next != null; next = tasks.poll()) {
          next.run();
        }
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        return;
      }
    }
  }

  private void draw(TopView view) {
    Size size = terminal.getSize();
    int rows = Math.max(1, size.getRows());
    int columns = Math.max(1, size.getColumns());
    display.resize(Size.of(columns, rows));
    List<AttributedString> lines = new ArrayList<>(); // mutable, because JLine's Display changes it
    view.lines(rows, columns).forEach(line -> lines.add(line.columnSubSequence(0, columns)));
    resize(lines, rows);
    synchronized (this) {
      if (isShown) { // a shutdown hook may have restored the terminal
        display.update(lines, 0);
      }
    }
  }

  /** Reads a key when the view has handled the previous one. */
  private void readKeys(TopView view) {
    KeyMap<String> keys = keys();
    BindingReader reader = new BindingReader(terminal.reader());
    boolean isOpen = true;
    while (isOpen) {
      Optional<String> key = readKey(reader, keys);
      CompletableFuture<Boolean> handled = new CompletableFuture<>();
      post(() -> {
        hasQuit = key.filter(pressed -> onKey(view, pressed)).isEmpty();
        handled.complete(!hasQuit);
      });
      isOpen = handled.join();
    }
  }

  private boolean onKey(TopView view, String key) {
    if (key.equals(SUSPEND)) {
      suspend(PROCESS_GROUP);
      return true;
    }
    return view.onKey(key);
  }

  /** Returns the next key; empty after Ctrl-C, or when the connection to the terminal is lost. */
  private static Optional<String> readKey(BindingReader reader, KeyMap<String> keys) {
    try {
      String key = reader.readBinding(keys);
      return Optional.ofNullable(TYPED.equals(key) ? reader.getLastBinding() : key)
          .filter(pressed -> !pressed.equals(INTERRUPT));
    } catch (RuntimeException | IOError closed) {
      return Optional.empty();
    }
  }

  private KeyMap<String> keys() {
    KeyMap<String> keys = new KeyMap<>();
    keys.setAmbiguousTimeout(KEY_TIMEOUT_MS);
    keys.setNomatch("");
    keys.bind(TYPED, KeyMap.range(" -~"));
    bind(keys, "up", Capability.key_up, "\033[A");
    bind(keys, "down", Capability.key_down, "\033[B");
    bind(keys, "right", Capability.key_right, "\033[C");
    bind(keys, "left", Capability.key_left, "\033[D");
    bind(keys, "page up", Capability.key_ppage, "\033[5~");
    bind(keys, "page down", Capability.key_npage, "\033[6~");
    bind(keys, "home", Capability.key_home, "\033[H");
    bind(keys, "end", Capability.key_end, "\033[F");
    keys.bind("enter", "\r", "\n");
    keys.bind("backspace", "\177", "\b");
    keys.bind("escape", "\033");
    keys.bind(INTERRUPT, KeyMap.ctrl('C'), KeyMap.ctrl('\\'));
    keys.bind(SUSPEND, KeyMap.ctrl('Z'));
    return keys;
  }

  private void bind(KeyMap<String> keys, String name, Capability capability, String usual) {
    keys.bind(name, usual);
    String sent = KeyMap.key(terminal, capability);
    if (sent != null) {
      keys.bind(name, sent);
    }
  }

  /** Switches to raw mode and the alternate screen. Also called after a suspension. */
  private synchronized void enter() {
    if (isClosed) {
      return;
    }
    Attributes raw = new Attributes(before);
    // Without ISIG, Ctrl-C and Ctrl-Z are keys, and can't interrupt a change of the settings.
    raw.setLocalFlags(
        EnumSet.of(LocalFlag.ICANON, LocalFlag.ECHO, LocalFlag.IEXTEN, LocalFlag.ISIG), false);
    raw.setInputFlags(EnumSet.of(InputFlag.IXON, InputFlag.ICRNL, InputFlag.INLCR), false);
    raw.setControlChar(ControlChar.VMIN, 1);
    raw.setControlChar(ControlChar.VTIME, 0);
    terminal.setAttributes(raw);
    if (!isShown) {
      isShown = true;
      terminal.puts(Capability.enter_ca_mode);
    }
    terminal.puts(Capability.keypad_xmit);
    terminal.puts(Capability.cursor_invisible);
    display.clear();
  }

  /** Restores the original screen and settings. */
  private synchronized void leave() {
    if (isShown) {
      isShown = false;
      terminal.puts(Capability.exit_attribute_mode);
      terminal.puts(Capability.cursor_normal);
      terminal.puts(Capability.keypad_local);
      if (!terminal.puts(Capability.exit_ca_mode)) {
        terminal.puts(Capability.clear_screen);
      }
      terminal.flush();
      terminal.setAttributes(before);
    }
  }

  /**
   * Restores the terminal, stops, and returns when the shell has brought the job to the foreground.
   * Meanwhile signals have their default effect: in the background, a shutdown hook that touched
   * the terminal would stop the job again.
   *
   * @param target what to stop, as an argument of {@code kill}
   */
  private void suspend(String target) {
    leave();
    Map<String, Object> handlers = new HashMap<>();
    for (String signal : List.of("TSTP", "INT", "TERM", "HUP")) {
      handlers.put(signal, Signals.registerDefault(signal));
    }
    try {
      // Setting the modes blocks until the job is in the foreground.
      String stop = "modes=$(stty -g); kill -s TSTP " + target + "; stty $modes";
      Processes.await(new ProcessBuilder("/bin/sh", "-c", stop).inheritIO().start());
    } catch (IOException e) {
      throw new UncheckedIOException("can't suspend: " + e.getMessage(), e);
    } finally {
      handlers.forEach(Signals::unregister);
    }
    enter();
  }

  private synchronized void restore() {
    isClosed = true;
    try {
      leave();
    } catch (IOError e) {
      // The connection to the terminal is lost.
    }
  }

  @Override
  public void close() {
    restore();
    ShutdownHooks.remove(onExit);
    try {
      terminal.close();
    } catch (IOException e) {
      // The connection to the terminal is lost.
    }
  }
}
