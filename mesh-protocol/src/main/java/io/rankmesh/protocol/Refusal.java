package io.rankmesh.protocol;

import com.fasterxml.jackson.annotation.JsonTypeName;

/**
 * An expected rejection of a request: what was refused, why, and what the caller can do next.
 *
 * @param subject the world, rank or actor in readable form, such as {@code world train}
 * @param reason the reason, in one clause
 * @param next what the caller can do about it, as an imperative clause
 */
@JsonTypeName("refusal")
public record Refusal(String subject, String reason, String next) {
  /** Returns one line, as shown to users. */
  @Override
  public String toString() {
    return subject + ": " + reason + "; " + next;
  }
}
