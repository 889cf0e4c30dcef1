package io.rankmesh.admin;

import akka.annotation.ApiMayChange;
import com.fasterxml.jackson.annotation.JsonTypeName;
import java.util.List;

/**
 * The live children that an actor has spawned with its {@code ActorContext}, excluding their
 * descendants. A child that stops while its parent handles a message counts until that handler
 * returns.
 *
 * @param count number of children
 * @param names Akka names of the first {@value #MAX_NAMES} children in alphabetical order, each
 *     abbreviated to {@value #MAX_NAME_LENGTH} characters
 */
@ApiMayChange
@JsonTypeName("actor-children")
public record ActorChildren(int count, List<String> names) {
  /** Maximum number of names, which limits the size of messages. */
  public static final int MAX_NAMES = 20;

  /** Maximum length of a name in characters, which limits the size of messages. */
  public static final int MAX_NAME_LENGTH = 60;

  public ActorChildren {
    names = names.stream().sorted().limit(MAX_NAMES).map(ActorChildren::abbreviate).toList();
  }

  private static String abbreviate(String name) {
    return name.length() <= MAX_NAME_LENGTH ? name : name.substring(0, MAX_NAME_LENGTH - 3) + "...";
  }
}
