package io.rankmesh.examples.wordcount;

import io.rankmesh.actor.ActorType;
import io.rankmesh.actor.ActorTypeProvider;
import java.util.List;

/** Registers the word counter, so that a host finds it by its short name. */
public final class WordCountTypes implements ActorTypeProvider {
  @Override
  public List<ActorType<?, ?>> actorTypes() {
    return List.of(WordCounter.TYPE);
  }
}
