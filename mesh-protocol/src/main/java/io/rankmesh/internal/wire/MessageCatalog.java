package io.rankmesh.internal.wire;

import java.util.List;

/**
 * Lists the messages of one module, so that a node can find their classes by their {@link
 * WireNames}. Implementations are found with {@link java.util.ServiceLoader}.
 */
public interface MessageCatalog {
  /** Returns the top-level classes that are messages, or have messages nested in them. */
  List<Class<?>> classes();
}
