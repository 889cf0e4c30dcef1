/* Measures MPI_Allreduce. The output is that of Workload.java. */
#include <mpi.h>
#include <stdio.h>
#include <stdlib.h>

static int compare(const void *left, const void *right) {
  double difference = *(const double *)left - *(const double *)right;
  return (difference > 0) - (difference < 0);
}

static void measure(const char *row, int length, int times) {
  float *array = calloc(length, sizeof(float));
  double seconds[times];
  for (int i = 0; i < times; i++) {
    double begin = MPI_Wtime();
    MPI_Allreduce(MPI_IN_PLACE, array, length, MPI_FLOAT, MPI_SUM, MPI_COMM_WORLD);
    seconds[i] = MPI_Wtime() - begin;
  }
  qsort(seconds, times, sizeof(double), compare);
  int rank;
  MPI_Comm_rank(MPI_COMM_WORLD, &rank);
  if (rank == 0) {
    printf("%s %f\n", row, seconds[times / 2] * 1e3);
  }
  free(array);
}

int main(int count, char **arguments) {
  MPI_Init(&count, &arguments);
  measure("SMALL_REDUCTION", 2, 1000);
  measure("MEDIUM_REDUCTION", 25000, 300);
  measure("LARGE_REDUCTION", 6250000, 15);
  MPI_Finalize();
}
