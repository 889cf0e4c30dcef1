package io.rankmesh.internal.compute.closure;

import io.rankmesh.compute.RankLocal;
import java.io.Serializable;
import java.util.List;
import java.util.UUID;

/**
 * The serializable id of a {@link RankLocal}. It travels without the RankLocal's initializer, which
 * a rank fetches from the driver on first use.
 */
public final class StateKey implements Serializable {
  private static final long serialVersionUID = 1L;

  final String id = UUID.randomUUID().toString();
  private volatile String origin =
      StackWalker.getInstance()
          .walk(frames -> frames.dropWhile(StateKey::isOwn).findFirst())
          .filter(frame -> !ShellClasses.isOfShell(frame.getClassName()))
          .map(frame -> " from " + frame.getFileName() + ":" + frame.getLineNumber())
          .orElse("");
  final transient RankLocal.Initializer<?> initializer; // null after deserialization

  public StateKey(RankLocal.Initializer<?> initializer) {
    this.initializer = initializer;
  }

  /**
   * Names this key after a JShell variable in error messages, unless it has a name or source line
   * already.
   */
  void nameAfter(String variable) {
    if (origin.isEmpty()) {
      origin = " " + variable;
    }
  }

  private static boolean isOwn(StackWalker.StackFrame frame) {
    return List.of(StateKey.class.getName(), RankLocal.class.getName())
        .contains(frame.getClassName());
  }

  @Override
  public String toString() {
    return "the RankLocal" + origin;
  }
}
