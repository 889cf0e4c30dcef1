package io.rankmesh.internal.proc.lifecycle;

import akka.dispatch.DispatcherConfigurator;
import akka.dispatch.DispatcherPrerequisites;
import akka.dispatch.Dispatchers;
import akka.dispatch.ExecutorServiceConfigurator;
import akka.dispatch.ExecutorServiceFactory;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigValueFactory;
import io.rankmesh.internal.settings.Settings;
import java.util.concurrent.ThreadFactory;

/**
 * Runs Akka's default dispatcher on an {@link ElasticPool}. Every dispatcher that names no executor
 * inherits this one, and gets the executor that it would have without the mesh.
 */
public final class DefaultExecutor extends ExecutorServiceConfigurator {
  private final ExecutorServiceConfigurator executor;

  /** Called by Akka with the dispatcher's own configuration. */
  public DefaultExecutor(Config dispatcher, DispatcherPrerequisites prerequisites) {
    super(dispatcher, prerequisites);
    if (dispatcher.getString("id").equals(Dispatchers.DefaultDispatcherId())) {
      Settings pool =
          Settings.at(prerequisites.settings().config(), "mesh.proc.default-dispatcher-pool");
      this.executor = new ElasticExecutor(dispatcher, prerequisites, pool);
    } else {
      Config stock =
          dispatcher.withValue("executor", ConfigValueFactory.fromAnyRef("default-executor"));
      this.executor = new DispatcherConfigurator(stock, prerequisites).configureExecutor();
    }
  }

  @Override
  public ExecutorServiceFactory createExecutorServiceFactory(String id, ThreadFactory factory) {
    return executor.createExecutorServiceFactory(id, factory);
  }
}
