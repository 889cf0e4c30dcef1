package io.rankmesh.internal.wire;

import java.util.List;

/**
 * Lists the messages of one module, so that a node can find their classes by their {@link
 * WireNames}. Each module names its implementation under {@code mesh.message-catalogs}.
 */
public interface MessageCatalog {
  /** Returns the top-level classes that are messages, or have messages nested in them. */
  List<Class<?>> classes();
}
