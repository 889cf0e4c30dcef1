package io.rankmesh.cli.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.testing.Processes;
import io.rankmesh.testing.Waiting;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class MeshProcessesTest {
  @Test
  void replacesAPortInUseByOneThatTheKernelDoesNotAssign() throws Exception {
    try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      assertThat(MeshProcesses.freePort(taken.getLocalPort())).isBetween(20_000, 31_999);
    }
    assertThat(MeshProcesses.freePort(0)).isBetween(20_000, 31_999);
  }

  @Test
  @Tag("faults")
  void closesOnlyWhenTheChildrenOfItsProcessesHaveEnded() throws Exception {
    MeshProcesses processes = new MeshProcesses();
    String classPath = System.getProperty("java.class.path");
    Process parent = processes.run(List.of("-cp", classPath, SlowChild.class.getName()));
    ProcessHandle child =
        Waiting.present(
            "the child", () -> parent.children().filter(ProcessHandle::isAlive).findAny());

    processes.close();

    assertThat(Processes.isRunning(child)).isFalse();
  }

  @Test
  void startsAProgramWithArgumentsThatAreTooLongForTheSystem() throws Exception {
    String classPath = "missing.jar:".repeat(20_000) + System.getProperty("java.class.path");
    try (MeshProcesses processes = new MeshProcesses()) {
      Process program =
          processes.run(
              List.of("-cp", classPath, ChecksArguments.class.getName(), ChecksArguments.TEXT));

      assertThat(Waiting.get("the program", program.onExit()).exitValue()).isZero();
    }
  }

  /** Exits with code 0 if it receives the text as its only argument. */
  static final class ChecksArguments {
    static final String TEXT = "a \"quoted\" \\ text\nof two lines";

    public static void main(String[] arguments) {
      System.exit(List.of(arguments).equals(List.of(TEXT)) ? 0 : 1);
    }
  }

  /** Has a child that ends half a second after its parent. */
  static final class SlowChild {
    public static void main(String[] arguments) throws Exception {
      new ProcessBuilder("sh", "-c", "cat; sleep 0.5").start().waitFor();
    }
  }
}
