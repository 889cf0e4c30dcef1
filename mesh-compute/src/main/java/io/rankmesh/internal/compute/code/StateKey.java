package io.rankmesh.internal.compute.code;

import io.rankmesh.compute.RankLocal;
import java.io.Serializable;
import java.util.UUID;

/** Identifies the state of a {@link RankLocal}. A rank fetches its initializer when it needs it. */
public final class StateKey implements Serializable {
  private static final long serialVersionUID = 1L;

  final String id = UUID.randomUUID().toString();
  final transient RankLocal.Initializer<?> initializer; // null in a copy

  public StateKey(RankLocal.Initializer<?> initializer) {
    this.initializer = initializer;
  }
}
