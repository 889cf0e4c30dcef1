package io.rankmesh.internal.proc.lifecycle;

import akka.dispatch.DispatcherPrerequisites;
import akka.dispatch.ExecutorServiceConfigurator;
import akka.dispatch.ExecutorServiceFactory;
import com.typesafe.config.Config;
import io.rankmesh.internal.concurrent.RetryingPool;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadFactory;

/**
 * Runs a dispatcher on a {@link RetryingPool}, with the {@code fixed-pool-size} and the {@code
 * keep-alive-time} of its section {@code thread-pool-executor}.
 */
public final class FixedExecutor extends ExecutorServiceConfigurator {
  private final Config pool;

  /** Called by Akka with the dispatcher's own configuration. */
  public FixedExecutor(Config dispatcher, DispatcherPrerequisites prerequisites) {
    super(dispatcher, prerequisites);
    this.pool = dispatcher.getConfig("thread-pool-executor");
  }

  @Override
  public ExecutorServiceFactory createExecutorServiceFactory(String id, ThreadFactory factory) {
    return () ->
        RetryingPool.of(
            pool.getInt("fixed-pool-size"),
            pool.getDuration("keep-alive-time"),
            new LinkedBlockingQueue<>(),
            ElasticExecutor.named(factory, id));
  }
}
