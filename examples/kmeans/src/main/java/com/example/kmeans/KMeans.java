package com.example.kmeans;

import io.rankmesh.Mesh;
import io.rankmesh.World;
import io.rankmesh.WorldSpec;
import io.rankmesh.compute.Compute;
import io.rankmesh.compute.Op;
import io.rankmesh.compute.RankLocal;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.commons.math3.ml.clustering.DoublePoint;
import org.apache.commons.math3.ml.clustering.KMeansPlusPlusClusterer;
import org.apache.commons.math3.ml.clustering.MultiKMeansPlusPlusClusterer;
import org.apache.commons.math3.util.MathArrays;

/** Clusters a million points with Apache Commons Math. The points never leave their ranks. */
public final class KMeans {
  private static final int K = 3;
  private static final int ROUNDS = 10;

  private KMeans() {}

  public static void main(String[] args) {
    WorldSpec spec = WorldSpec.named("kmeans").withShape("host=2,slot=2").withSharedJvms();
    try (Mesh mesh = Mesh.connect()) {
      World world = mesh.createWorld(spec).join();
      Compute compute = Compute.on(world);
      RankLocal<List<DoublePoint>> points = RankLocal.of(rank -> load(rank.index()));

      // Each rank clusters a sample of its points. The centres of their centres are a first guess.
      List<List<DoublePoint>> ofRanks =
          compute.run(rank -> cluster(points.get(rank).subList(0, 1000))).join().values();
      List<DoublePoint> centres = cluster(ofRanks.stream().flatMap(List::stream).toList());

      for (int round = 0; round < ROUNDS; round++) {
        List<DoublePoint> last = centres;
        double[][] sums =
            compute.run(rank -> rank.allReduce(sums(points.get(rank), last), Op.SUM)).join().get(0);
        centres = Stream.of(sums).map(KMeans::mean).toList();
      }

      centres.stream()
          .map(DoublePoint::getPoint)
          .sorted(Comparator.comparingDouble(centre -> centre[0]))
          .forEach(centre -> System.out.printf("centre %.1f %.1f%n", centre[0], centre[1]));
      world.stop().join();
    }
  }

  /** Returns points around (10, 20), (20, 40) and (30, 60). A real job would read a file. */
  private static List<DoublePoint> load(int rank) {
    Random random = new Random(rank);
    return IntStream.range(0, 250_000)
        .map(i -> 10 + 10 * (i % K))
        .mapToObj(x -> new double[] {x + random.nextGaussian(), 2 * x + random.nextGaussian()})
        .map(DoublePoint::new)
        .toList();
  }

  /** Returns the centres of the best of ten trials of k-means++. */
  private static List<DoublePoint> cluster(List<DoublePoint> points) {
    return new MultiKMeansPlusPlusClusterer<>(new KMeansPlusPlusClusterer<DoublePoint>(K), 10)
        .cluster(points).stream()
            .map(cluster -> new DoublePoint(cluster.getCenter().getPoint()))
            .toList();
  }

  /** Returns for each centre the sums of x and y over its nearest points, and their number. */
  private static double[][] sums(List<DoublePoint> points, List<DoublePoint> centres) {
    double[][] sums = new double[K][3];
    for (DoublePoint point : points) {
      int nearest = 0;
      for (int i = 1; i < K; i++) {
        if (distance(point, centres.get(i)) < distance(point, centres.get(nearest))) {
          nearest = i;
        }
      }
      sums[nearest][0] += point.getPoint()[0];
      sums[nearest][1] += point.getPoint()[1];
      sums[nearest][2]++;
    }
    return sums;
  }

  private static double distance(DoublePoint from, DoublePoint to) {
    return MathArrays.distance(from.getPoint(), to.getPoint());
  }

  private static DoublePoint mean(double[] sums) {
    return new DoublePoint(new double[] {sums[0] / sums[2], sums[1] / sums[2]});
  }
}
