import io.rankmesh.Mesh;
import io.rankmesh.World;
import io.rankmesh.WorldSpec;
import io.rankmesh.compute.Compute;
import io.rankmesh.compute.RankContext;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Runs a job and a map in each directory. Their results name the runs that have computed them. */
public class Sample {
  record Item(int number, Map<String, Integer> weights) {}

  record State(List<String> runs, Optional<Path> path, double[] weights) {}

  public static void main(String[] arguments) throws Exception {
    try (Mesh mesh = Mesh.connect()) {
      World world = mesh.createWorld(WorldSpec.named("w").withShape("slot=4")).join();
      int items = Integer.parseInt(arguments[1]);
      System.setProperty("run", arguments[0]);
      String unit = "item";
      for (String name : List.of(arguments).subList(2, arguments.length)) {
        Compute job = Compute.on(world).withCheckpoints(Path.of(name, "job"));
        System.out.println("job " + job.run(Sample::step).join().values());
        Compute map = Compute.on(world).withCheckpoints(Path.of(name, "map"));
        Stream<Item> input = Stream.of(1, 2, 3).limit(items).map(i -> new Item(i, Map.of("a", i)));
        System.out.println(
            "map "
                + map.map(input, (rank, item) -> List.of(unit, item.number(), run())).toList());
      }
      world.stop().join();
    }
  }

  private static String run() {
    return System.getProperty("run");
  }

  /** Each rank has a state of another kind, because each kind has its own encoding. */
  private static String step(RankContext rank) throws Exception {
    String restored = rank.restore(Object.class).map(Sample::describe).orElse("nothing");
    String file = "model/part " + rank.index();
    String saved =
        rank.lastCheckpoint().isPresent()
            ? Files.readString(rank.lastCheckpoint().get().file(file))
            : "nothing";
    State state =
        new State(new ArrayList<>(List.of(run())), Optional.of(Path.of("a")), new double[] {0.5});
    rank.checkpoint(
        List.of(state, 7L, "text", new int[] {8}).get(rank.index()),
        directory -> {
          Files.createDirectory(directory.resolve("model"));
          Files.writeString(directory.resolve(file), run());
        });
    return restored + " " + saved;
  }

  private static String describe(Object state) {
    if (state instanceof State own) {
      return own.runs() + " " + own.path().get() + " " + own.weights()[0];
    }
    return state instanceof int[] numbers ? "" + numbers[0] : state.toString();
  }
}
