#!/bin/sh
# Runs SparkJobs.java with the Spark of the Python package pyspark.
set -eu
SPARK_HOME=$(python3 -c 'import os, pyspark; print(os.path.dirname(pyspark.__file__))')
export SPARK_HOME SPARK_LOCAL_IP=127.0.0.1
out=benchmarks/target/spark
javac -cp "$SPARK_HOME/jars/*" -proc:none -d "$out" benchmarks/peers/SparkJobs.java
jar cf "$out.jar" -C "$out" .
exec "$SPARK_HOME/bin/spark-submit" --master 'local-cluster[1,4,2048]' --driver-memory 2g \
  --executor-memory 2g --class SparkJobs "$out.jar"
