package io.rankmesh.cli.top;

import io.rankmesh.report.Replay;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jline.utils.AttributedString;
import org.jline.utils.AttributedStyle;

/** The screen of {@code mesh replay}: the overview after an event, and the events around it. */
final class ReplayView implements FullScreen.View {
  private static final int PAGE_EVENTS = 10;
  private static final int EVENTS = 7;

  /** Lines for the position, the message and the keys. */
  private static final int FIXED_LINES = 3;

  private static final String KEYS =
      "left, right event  PgUp, PgDn 10 events  f next failure  b previous  t time  up, down world"
          + "  q quit";
  private static final String SHORT_KEYS =
      "left/right event  PgUp/PgDn 10  f/b failure  t time  up/down world  q quit";

  private final Replay replay;
  private final OverviewPane pane;
  private Optional<String> time = Optional.empty(); // that the user is typing
  private String hint = "";

  ReplayView(Replay replay, boolean hasColours) {
    this.replay = replay;
    this.pane = new OverviewPane(replay.overview(), hasColours);
  }

  @Override
  public boolean onKey(String key) {
    hint = "";
    if (time.isPresent()) {
      type(time.get(), key);
    } else {
      switch (key) {
        case "q" -> {
          return false;
        }
        case "left" -> replay.moveTo(replay.position() - 1);
        case "right" -> replay.moveTo(replay.position() + 1);
        case "page up" -> replay.moveTo(replay.position() - PAGE_EVENTS);
        case "page down" -> replay.moveTo(replay.position() + PAGE_EVENTS);
        case "home" -> replay.moveTo(0);
        case "end" -> replay.moveTo(Integer.MAX_VALUE);
        case "f" -> hint = replay.moveToFailure(true) ? "" : "no later failure";
        case "b" -> hint = replay.moveToFailure(false) ? "" : "no earlier failure";
        case "t" -> time = Optional.of("");
        case "up" -> pane.moveWorld(-1);
        case "down" -> pane.moveWorld(1);
        default -> {}
      }
    }
    pane.show(replay.overview());
    return true;
  }

  private void type(String text, String key) {
    switch (key) {
      case "escape" -> time = Optional.empty();
      case "backspace" -> time = Optional.of(text.substring(0, Math.max(0, text.length() - 1)));
      case "enter" -> {
        time = Optional.empty();
        try {
          replay.moveTo(replay.time(text));
        } catch (IllegalArgumentException e) {
          hint = e.getMessage();
        }
      }
      default -> time = Optional.of(key.length() == 1 ? text + key : text);
    }
  }

  @Override
  public List<AttributedString> lines(int rows, int columns) {
    int events = Math.min(EVENTS, rows / 3);
    int free = Math.max(0, rows - events - FIXED_LINES);
    List<AttributedString> lines = new ArrayList<>();
    lines.add(new AttributedString(replay.title() + "  " + pane.overview().summary()));
    lines.addAll(pane.lines(free));
    FullScreen.resize(lines, free + 1);
    for (String event : replay.events(events / 2, events - events / 2 - 1)) {
      boolean isCurrent = event.startsWith(">");
      lines.add(
          new AttributedString(event, isCurrent ? AttributedStyle.BOLD : AttributedStyle.DEFAULT));
    }
    FullScreen.resize(lines, rows - 2);
    String message = time.map("time, such as 14:03:11 or 2026-12-24 14:03: "::concat).orElse(hint);
    lines.add(new AttributedString(message, AttributedStyle.BOLD));
    lines.add(
        new AttributedString(
            KEYS.length() <= columns ? KEYS : SHORT_KEYS, AttributedStyle.INVERSE));
    return lines;
  }
}
