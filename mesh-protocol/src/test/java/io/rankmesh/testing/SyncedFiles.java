package io.rankmesh.testing;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordedEvent;
import jdk.jfr.consumer.RecordingFile;
import org.junit.jupiter.api.function.Executable;

/** Observes fsync with the flight recorder, because a test can't cut the power. */
public final class SyncedFiles {
  private SyncedFiles() {}

  /** Runs an action, and returns what it has synced in a directory, in order. */
  public static List<Path> in(Path directory, Executable action) throws Throwable {
    Path dump = Files.createTempFile("synced-", ".jfr");
    try (Recording recording = new Recording()) {
      recording.enable("jdk.FileForce").withoutThreshold().withoutStackTrace();
      recording.start();
      action.execute();
      recording.stop();
      recording.dump(dump);
      return RecordingFile.readAllEvents(dump).stream()
          .filter(event -> event.getEventType().getName().equals("jdk.FileForce"))
          .sorted(Comparator.comparing(RecordedEvent::getStartTime))
          .map(event -> Path.of(String.valueOf(event.getString("path"))))
          .filter(path -> path.startsWith(directory))
          .toList();
    } finally {
      Files.delete(dump);
    }
  }
}
