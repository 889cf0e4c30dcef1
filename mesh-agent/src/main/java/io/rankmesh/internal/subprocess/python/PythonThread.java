package io.rankmesh.internal.subprocess.python;

import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * A thread in a dump of py-spy.
 *
 * @param isActive whether it is running or ready to run
 * @param frames innermost first; not empty
 */
record PythonThread(String name, boolean isActive, List<Frame> frames) {
  private static final int MAX_FRAMES = 64;

  /** Installed packages and their scripts, the standard library, and code without a file. */
  private static final Pattern NOT_USERS =
      Pattern.compile(
          ".*/(site-packages|dist-packages|lib(64)?/python[\\d.]+t?)/.*|.*/bin/[^/.]+|<.*>");

  record Frame(String function, String path, String file, int line) {
    boolean isUsers() {
      return !NOT_USERS.matcher(path).matches();
    }

    /** Returns text such as {@code load(train.py:88)}. Some instructions have no line. */
    @Override
    public String toString() {
      return function + "(" + file + (line > 0 ? ":" + line : "") + ")";
    }
  }

  /** Returns the innermost frame of the user's code. */
  Optional<Frame> usersFrame() {
    return frames.stream().filter(Frame::isUsers).findFirst();
  }

  /** Returns all frames, or else the {@link #shownFrames}. */
  List<String> reportedFrames(boolean allFrames) {
    return allFrames ? frames.stream().map(Frame::toString).toList() : shownFrames();
  }

  /**
   * Returns the innermost frame, the function that the user's code has called, and the user's
   * frames. If there are none of those, all frames are returned.
   */
  List<String> shownFrames() {
    int users = usersFrame().map(frames::indexOf).orElse(-1);
    return IntStream.range(0, frames.size())
        .filter(i -> users < 0 || i == 0 || i == users - 1 || frames.get(i).isUsers())
        .limit(MAX_FRAMES)
        .mapToObj(i -> frames.get(i).toString())
        .toList();
  }
}
