package io.rankmesh.internal.host;

import io.rankmesh.internal.wire.MessageCatalog;
import java.util.List;

/** The messages of {@code mesh-agent}. */
public final class AgentCatalog implements MessageCatalog {
  @Override
  public List<Class<?>> classes() {
    return List.of(HostAgentCommand.class);
  }
}
