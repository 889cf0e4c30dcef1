package io.rankmesh.internal.controlplane.core.service.model;

/** The phases of a plan, in their order. Necessary moves come before optional ones. */
public enum Phase {
  /** Chooses the replicas that shards with too many give up. */
  RETIRE("their shards keep them", /* isFinal= */ false),

  /** Lets members stay and moves go on, as far as the rules still allow that. */
  RESUME("they were there or on their way", /* isFinal= */ false),
  /** Lets replicas wait for their node, and gives them back to one that has returned. */
  RETURN("their node has returned", /* isFinal= */ false),
  /** Gives a host to each rank that has none, or that can't stay on its own. */
  PLACE("they need a host, or make room for a rank that does", /* isFinal= */ false),
  /** Moves the ranks that fail, or whose loads hang. */
  RESCUE("they fail or hang on their host", /* isFinal= */ true),
  /** Moves ranks to hosts that are not ready, to test these. */
  TRIAL("they test a host that is not ready", /* isFinal= */ true),
  /** Evens out the ranks that don't serve yet. */
  SPREAD("they don't serve yet, and that host suits them better", /* isFinal= */ false),
  /** Evens out the ranks that serve, among the hosts without faults. */
  BALANCE("that improves the balance or the zones", /* isFinal= */ true),
  /** Takes one step of the balance to each ready host on which starts have failed. */
  PROBE("they test a host on which starts have failed", /* isFinal= */ true);

  private final String explanation;
  private final boolean isFinal;

  Phase(String explanation, boolean isFinal) {
    this.explanation = explanation;
    this.isFinal = isFinal;
  }

  /** Returns why this phase gives ranks a host, as a clause that can follow "because". */
  public String explanation() {
    return explanation;
  }

  /** Returns whether later phases must keep the decisions of this one. */
  public boolean isFinal() {
    return isFinal;
  }
}
