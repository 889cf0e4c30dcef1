package io.rankmesh.chaos.check;

/** The guarantees that a run checks, by the name of their violation. */
public enum Guarantee {
  ONE_LIFE_AT_A_TIME("an incarnation acted after a newer one had started"),
  ONE_CONTROL_PLANE("two control planes acted"),
  NEWEST_EPOCH_ONLY("a command of an older epoch was obeyed after one of a newer"),
  DELIVERED_ONCE("delivered more than once"),
  NOT_DELIVERED_MEANS_IT("delivered though it came back as certainly not delivered"),
  NEVER_AFTER_ITS_RETURN("delivered after it had come back"),
  ONE_OUTCOME("came back or was answered more than once"),
  SENT_BEFORE("delivered or came back, and was never sent"),
  IN_ORDER("delivered after a later one of the same sender"),
  REPLY_FOLLOWS_DELIVERY("has a reply, and was never delivered"),
  INTACT("arrived with other content than was sent"),
  LARGE_ARRIVE("no large one has arrived"),
  NONE_LOST("lost: neither delivered nor back, though its sender lives"),
  PLANNED_CHANGES_LOSE_NOTHING("failed without a fault, and not as a planned refusal"),
  PLANNED_CHANGES_ARE_NO_FAILURES("a member was reported as failed, though there was no fault"),
  STARTED_ONCE("one start of a rank was started more than once"),
  KNOWN_OR_ENDED("acts, and the control plane does not know it"),
  ALIVE_ACTS("alive for the control plane, and does not act"),
  CONTROL_PLANE_STAYS("the control plane was lost although one of its nodes had not been killed"),
  SUCCESSOR_UNTOUCHED("the handle of a stopped world reached a later world of that name"),
  CHECKPOINTS_ADVANCE("resumed below a checkpoint that it had committed"),
  SAME_RESULT("the job does not have the result of an undisturbed one"),
  WORK_OUTLASTS("did not outlast a fault that the mesh must tolerate"),
  WORK_RUNS("a tolerated disturbance found no running work, and so proves nothing"),
  QUERIES_ANSWERED("the control plane was running, and answered no query"),
  SETTLES("the mesh has not come to rest"),
  FLOWS_AGAIN("has got nothing since the faults are over"),
  NO_PROCESS_LEFT("a process is left over");

  private final String breach;

  Guarantee(String breach) {
    this.breach = breach;
  }

  /** Returns the description of a violation. */
  public String breach() {
    return breach;
  }
}
