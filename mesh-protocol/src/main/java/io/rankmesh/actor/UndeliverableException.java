package io.rankmesh.actor;

import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;

/**
 * The failure of a delivery: the message was returned for at least one recipient. All other
 * recipients have begun to handle it.
 */
public final class UndeliverableException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  /** Number of recipients that the text describes. */
  private static final int DESCRIBED = 5;

  private final transient List<Undeliverable> returned;

  /**
   * Creates the exception.
   *
   * @param returned one entry for each recipient that the message was returned for, in any order
   */
  public UndeliverableException(List<Undeliverable> returned) {
    this.returned =
        returned.stream().sorted(Comparator.comparing(Undeliverable::destination)).toList();
  }

  /** Returns one entry for each recipient that the message was returned for, in rank order. */
  public List<Undeliverable> returned() {
    return returned;
  }

  @Override
  public String getMessage() {
    String first =
        returned.stream()
            .limit(DESCRIBED)
            .map(Undeliverable::toString)
            .collect(Collectors.joining("\n"));
    int more = returned.size() - DESCRIBED;
    return more > 0 ? first + "\nand " + more + " more" : first;
  }
}
