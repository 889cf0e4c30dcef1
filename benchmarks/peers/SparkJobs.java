import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.apache.spark.SparkConf;
import org.apache.spark.api.java.JavaRDD;
import org.apache.spark.api.java.JavaSparkContext;
import org.apache.spark.broadcast.Broadcast;

/** Measures jobs of four tasks in Spark, on one worker JVM. */
public class SparkJobs {
  public static void main(String[] args) {
    SparkConf settings =
        new SparkConf()
            .setAppName("jobs")
            .set("spark.ui.enabled", "false")
            .set("spark.driver.maxResultSize", "0");
    try (JavaSparkContext spark = new JavaSparkContext(settings)) {
      spark.setLogLevel("ERROR");
      JavaRDD<Integer> tasks = spark.parallelize(List.of(0, 1, 2, 3), 4);
      tasks.map(task -> task).collect();
      System.out.println("READY");
      System.out.println("EMPTY_JOB " + median(300, () -> tasks.map(task -> task).collect()));

      byte[] bytes = new byte[25_000_000];
      new Random(1).nextBytes(bytes);
      Runnable job =
          () -> {
            Broadcast<byte[]> shared = spark.broadcast(bytes);
            tasks.map(task -> shared.value()).collect();
            shared.destroy();
          };
      System.out.println("LARGE_JOB " + median(7, job));
    }
  }

  private static double median(int times, Runnable job) {
    double[] millis = new double[times];
    for (int i = 0; i < times; i++) {
      long start = System.nanoTime();
      job.run();
      millis[i] = (System.nanoTime() - start) / 1e6;
    }
    Arrays.sort(millis);
    return millis[times / 2];
  }
}
