package io.rankmesh.it.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.it.RunningMesh;
import io.rankmesh.it.program.Program;
import io.rankmesh.it.program.Python;
import io.rankmesh.it.program.Signal;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** PyTorch's processes as ranks on two hosts: {@code examples/torch}. */
@Tag("ecosystem")
class TorchIT {
  private static final Path TRAINING = Path.of("../examples/torch/train.py").toAbsolutePath();
  private static final String RESUMED = "resuming after epoch 2";

  @TempDir Path directory;

  @Test
  @Tag("nightly")
  @DisplayName("SA-24: training restarts from its checkpoint after a kill, with the same result")
  void trainingSurvivesAKilledRank() throws IOException {
    String python = Python.with("torch.distributed", "python3-torch");
    Path whole = Files.createDirectory(directory.resolve("whole"));
    Path killed = Files.createDirectory(directory.resolve("killed"));
    try (RunningMesh mesh = new RunningMesh();
        Program second = Program.mesh("host", "--seed", mesh.seed())) {
      RunningMesh.addressOf("host", second);
      String undisturbed = lastLine(train(mesh, python, whole, 4));
      assertThat(undisturbed).startsWith("epoch 4: loss 0.");
      lastLine(train(mesh, python, killed, 2));

      // Rank 0 can't write its next checkpoint until this pipe has a reader, and the others wait.
      Path part = killed.resolve("checkpoint.pt.part");
      try (Program pipe = Program.start(killed, Map.of(), List.of("mkfifo", part.toString()))) {
        assertThat(pipe.awaitExit()).isZero();
      }
      try (Program training = train(mesh, python, killed, 4)) {
        training.stdout().awaitLine("epoch 3: ");
        long writer = mesh.run("ps", "--json").json().requiredAt("/procs/0/pid").asLong();
        assertThat(writer).isPositive();
        Signal.STOP.sendTo(writer); // it may not have opened the pipe yet
        Files.delete(part);
        Signal.KILL.sendTo(writer);

        assertThat(lastLine(training)).isEqualTo(undisturbed);
        assertThat(training.stderr().text()).contains("was killed by signal 9");
        assertThat(ranksThatPrinted(RESUMED, training)).containsExactly(0, 0, 1, 1, 2, 2, 3, 3);
      }
    }
  }

  @Test
  @DisplayName("PyTorch detects torchrun, and all ranks see the count of a joint restart")
  void pyTorchSeesTheRestartCount() {
    String script =
        """
        import os, torch, torch.distributed as dist
        dist.init_process_group("gloo")
        count = int(os.environ["TORCHELASTIC_RESTART_COUNT"])
        total = torch.tensor(count)
        dist.all_reduce(total)
        if count == 0:
            os._exit(1) if dist.get_rank() == 1 else dist.barrier()
        print("elastic", dist.is_torchelastic_launched(), "restarts", total.item())
        """;
    String python = Python.with("torch.distributed", "python3-torch");
    Map<String, String> ofOuterJob =
        Map.of("TORCHELASTIC_USE_AGENT_STORE", "True", "RANK", "7", "GLOO_SOCKET_IFNAME", "lo");
    try (Program run =
        Program.meshWith(
            ofOuterJob,
            "run",
            "--port=0",
            "-n",
            "host=2,slot=1",
            "--recovery=restart-all",
            "--",
            python,
            "-c",
            script)) {
      assertThat(run.awaitExit()).isZero();

      assertThat(run.stdout().lines())
          .hasSize(2)
          .allMatch(line -> line.endsWith("elastic True restarts 2"));
    }
  }

  private static Program train(RunningMesh mesh, String python, Path directory, int epochs) {
    return Program.mesh(
        "run",
        "--seed=" + mesh.seed(),
        "--shape=host=2,slot=2",
        "--recovery=restart-all",
        "--dir=" + directory,
        "--env=GLOO_SOCKET_IFNAME=lo",
        "--",
        python,
        TRAINING.toString(),
        "--epochs=" + epochs);
  }

  /** Waits for the end of a training, and returns its last line without the rank. */
  private static String lastLine(Program training) {
    assertThat(training.awaitExit()).isZero();
    List<String> lines = training.stdout().lines();
    return lines.getLast().replaceFirst(".* \\| ", "");
  }

  /** Returns the ranks of {@code train[0, 2-3] | line}, sorted, once for each time. */
  private static List<Integer> ranksThatPrinted(String line, Program program) {
    return program.stdout().lines().stream()
        .filter(printed -> printed.endsWith("] | " + line))
        .flatMap(printed -> Stream.of(printed.replaceAll(".*\\[(.*)] .*", "$1").split(", ")))
        .map(run -> run.split("-"))
        .flatMapToInt(run ->
            IntStream.rangeClosed(Integer.parseInt(run[0]), Integer.parseInt(run[run.length - 1])))
        .sorted()
        .boxed()
        .toList();
  }
}
