package io.rankmesh.report;

import io.rankmesh.admin.Activity;
import io.rankmesh.admin.AskProgress;
import io.rankmesh.admin.RankActivity;
import io.rankmesh.admin.WorldStacks;
import io.rankmesh.stacks.StackAnalysis;
import io.rankmesh.topology.RankSet;
import java.util.List;
import java.util.Optional;

/** The activities and asks of a {@link StacksReport} as JSON. */
record StacksJson(ActorWaitsText waits, PeerWaitsText peers, ProgramsText programs) {
  Json of(WorldStacks stacks) {
    return new Json()
        .with("world", stacks.world())
        .with("activities", StackAnalysis.shown(stacks).stream().map(this::json).toList())
        .with("asks", stacks.asks().stream().map(StacksJson::json).toList())
        .with("deadlock", waits.graph().deadlock().stream().map(ActorWaitsText::name).toList())
        .with("notes", programs.notes());
  }

  private Json json(RankActivity group) {
    Json json =
        new Json()
            .with("ranks", group.ranks().toString())
            .with("count", group.ranks().size())
            .with("kind", Words.constant(group.activity()));
    if (group.activity() instanceof Activity.Actor actor) {
      json.with("actor", actor.name())
          .with("state", actor.state())
          .with("message", actor.message())
          .with("task", actor.task().map(Activity.Task::name))
          .with("taskDetails", actor.task().map(Activity.Task::details).orElse(List.of()))
          .with("cancelled", StacksReport.isCancelled(actor))
          .with("waitsIn", peers.call(group))
          .with("awaitsRanks", peers.awaitedRanks(group).map(RankSet::toString))
          .with("notEntered", peers.notEntered(group))
          .with("pendingAsk", actor.pendingAsk())
          .with("awaitsReplyFrom", waits.awaitedReplies(group, actor))
          .with("holdsUp", waits.optionalNames(waits.graph().heldUpBy(group)))
          .with("waitsFor", actor.waitsFor())
          .with("blocksOthers", actor.blocksOthers())
          .with("frames", actor.frames())
          .with("shortestMs", group.shortest().toMillis())
          .with("longestMs", group.longest().toMillis())
          .with("minMessages", group.minMessages())
          .with("maxMessages", group.maxMessages());
    } else if (group.activity() instanceof Activity.UserThread thread) {
      json.with("thread", thread.name())
          .with("state", thread.state())
          .with("waitsFor", thread.waitsFor())
          .with("blocksOthers", thread.blocksOthers())
          .with("frames", thread.frames());
    } else if (group.activity() instanceof Activity.Program program) {
      json.with("command", program.command())
          .with("activity", program.activity())
          .with("state", program.stack().map(Activity.Stack::state))
          .with("frames", program.stack().map(Activity.Stack::frames).orElse(List.of()))
          .with("holdsUp", programs.heldUpBy(group))
          .with("lastLine", program.lastLine());
    } else if (group.activity() instanceof Activity.Other other) {
      json.with("activity", other.what())
          .with("needsAttention", other.needsAttention())
          .with("notEntered", peers.notEntered(group))
          .with("holdsUp", waits.optionalNames(waits.graph().heldUpBy(group)));
    }
    return json;
  }

  private static Json json(AskProgress ask) {
    return new Json()
        .with("actor", ask.actor())
        .with("message", ask.message())
        .with("open", ask.isOpen())
        .with("ageMs", ask.age().toMillis())
        .with("asked", ask.asked())
        .with("missing", ask.missing().toString())
        .with("slowestRank", ask.slowest() < 0 ? Optional.empty() : ask.slowest())
        .with("slowestMs", ask.slowestTime().toMillis())
        .with("medianMs", ask.medianTime().toMillis());
  }
}
