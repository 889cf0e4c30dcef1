package io.rankmesh.internal.proc.lifecycle;

import akka.dispatch.DispatcherPrerequisites;
import akka.dispatch.ExecutorServiceConfigurator;
import akka.dispatch.ExecutorServiceFactory;
import akka.dispatch.MonitorableThreadFactory;
import com.typesafe.config.Config;
import io.rankmesh.internal.concurrent.ElasticPool;
import io.rankmesh.internal.settings.Settings;
import java.util.concurrent.ThreadFactory;

/**
 * Runs a dispatcher on an {@link ElasticPool}. Its settings are outside the dispatcher's section,
 * where Akka's diagnostics would take them for typos.
 */
public final class ElasticExecutor extends ExecutorServiceConfigurator {
  private final ElasticPool.Size size;
  private final ThreadFactory threads;

  /** Called by Akka with the dispatcher's own configuration. */
  public ElasticExecutor(Config dispatcher, DispatcherPrerequisites prerequisites) {
    this(
        dispatcher,
        prerequisites,
        Settings.at(prerequisites.settings().config(), "mesh.proc.actor-dispatcher-pool"));
  }

  ElasticExecutor(Config dispatcher, DispatcherPrerequisites prerequisites, Settings in) {
    super(dispatcher, prerequisites);
    int perCore = in.integer("threads-per-core", 1, 1000);
    int width = perCore * Runtime.getRuntime().availableProcessors();
    int min = in.integer("threads-min", 1, 100_000);
    int max = in.integer("threads-max", min, 100_000);
    this.size =
        new ElasticPool.Size(
            Math.max(min, Math.min(max, width)),
            in.integer("extra-threads-max", 0, 100_000),
            in.positiveDuration("blocked-after"));
    this.threads = prerequisites.threadFactory();
  }

  @Override
  public ExecutorServiceFactory createExecutorServiceFactory(String id, ThreadFactory factory) {
    // Reserve the spare memory now, because the first error may be an OutOfMemoryError.
    ActorErrors.refillReserve();
    // OutOfMemoryError
    return () -> ElasticPool.start(size, named(threads, id), ActorErrors::terminated);
  }

  static ThreadFactory named(ThreadFactory threads, String id) {
    return threads instanceof MonitorableThreadFactory factory
        ? factory.withName(factory.name() + "-" + id)
        : threads;
  }
}
