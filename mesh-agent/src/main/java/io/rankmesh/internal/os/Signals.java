package io.rankmesh.internal.os;

import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Sends and handles the signals for which the JDK has no API. Names have no prefix: {@code USR1}.
 */
public final class Signals {
  /**
   * The environment of a JVM that may receive SIGUSR2. HotSpot suspends its threads with that
   * signal, and crashes if it comes from outside, unless it is given another one: 16 is SIGSTKFLT
   * on Linux and SIGURG on macOS.
   */
  public static final Map<String, String> FREE_USR2 = Map.of("_JAVA_SR_SIGNUM", "16");

  private static final String HANDLER = "sun.misc.SignalHandler";

  private Signals() {}

  /**
   * Sends signals in order, with the shell's {@code kill}. Blocks for a few milliseconds.
   *
   * @param targets process IDs, which are ignored if they are gone. A negated ID stands for the
   *     group that the process leads, or for the process alone if it has no group of its own yet.
   * @throws IOException if the system cannot create another process
   */
  public static void send(List<Long> targets, String... names) throws IOException {
    String script =
        "for name in $0; do for id; do kill -s $name -- $id || kill -s $name ${id#-}; done; done";
    List<String> command = new ArrayList<>(List.of("/bin/sh", "-c", script));
    command.add(String.join(" ", names));
    targets.forEach(target -> command.add(target.toString()));
    try {
      Processes.start(new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.DISCARD))
          .waitFor();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /**
   * Runs the handler on a new thread whenever this JVM receives the signal. Uses reflection,
   * because the compiler's warning about {@code sun.misc.Signal} can't be suppressed. SIGINT,
   * SIGTERM and SIGHUP stay ignored if they are, as under {@code nohup}.
   *
   * @return restores the previous handler
   */
  public static Runnable handle(String name, Runnable handler) {
    Object previous = install(name, proxy(new Handler(handler)));
    return () -> install(name, previous);
  }

  private record Handler(Runnable action) implements InvocationHandler {
    @Override
    public @Nullable Object invoke(Object self, Method method, Object[] arguments)
        throws ReflectiveOperationException {
      if (method.getDeclaringClass() == Object.class) {
        return method.invoke(action, arguments);
      }
      action.run();
      return null;
    }
  }

  private static Object proxy(Handler handler) {
    return Proxy.newProxyInstance(
        Signals.class.getClassLoader(), new Class<?>[] {type(HANDLER)}, handler);
  }

  /**
   * Returns whether other code has replaced the handler that {@link #handle} has installed. A
   * signal that arrives during this call is lost.
   */
  public static boolean hasForeignHandler(String name) {
    Object current = install(name, proxy(new Handler(() -> {})));
    install(name, current);
    return !(Proxy.isProxyClass(current.getClass())
        && Proxy.getInvocationHandler(current) instanceof Handler);
  }

  /** Lets a signal kill this JVM, without shutdown hooks. */
  public static void dieOf(String name) throws IOException {
    try {
      install(name, type(HANDLER).getField("SIG_DFL").get(null));
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("this JVM can't reset SIG" + name, e);
    }
    send(List.of(ProcessHandle.current().pid()), name);
  }

  private static Object install(String name, Object handler) {
    try {
      Class<?> signal = type("sun.misc.Signal");
      return signal
          .getMethod("handle", signal, type(HANDLER))
          .invoke(null, signal.getConstructor(String.class).newInstance(name), handler);
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("this JVM can't handle SIG" + name, e);
    }
  }

  private static Class<?> type(String name) {
    try {
      return Class.forName(name);
    } catch (ClassNotFoundException e) {
      throw new IllegalStateException("signals need the module jdk.unsupported", e);
    }
  }
}
