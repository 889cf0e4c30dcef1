package io.rankmesh.cli.application;

import com.typesafe.config.ConfigFactory;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.ForkJoinWorkerThread;

/**
 * The context class loader of all threads of this JVM. A command adds an application to it, which
 * libraries then find on any thread. The mesh's own classes take precedence.
 */
public final class ApplicationLoader extends URLClassLoader {
  static {
    registerAsParallelCapable();
  }

  private static final ApplicationLoader INSTANCE = new ApplicationLoader();

  private ApplicationLoader() {
    super(new URL[0], ApplicationLoader.class.getClassLoader());
  }

  /** Call this before any thread starts, and before the common pool is first used. */
  public static void install() {
    Thread.currentThread().setContextClassLoader(INSTANCE);
    System.setProperty(
        "java.util.concurrent.ForkJoinPool.common.threadFactory", PoolThreads.class.getName());
  }

  /** Adds jars and directories, for the nodes that start afterwards and for their procs. */
  public static void add(List<Path> files) {
    files.stream().map(ClassPath::url).forEach(INSTANCE::addURL);
    ConfigFactory.invalidateCaches();
  }

  /** Creates the threads of the common pool, which would otherwise get the system class loader. */
  public static final class PoolThreads implements ForkJoinPool.ForkJoinWorkerThreadFactory {
    @Override
    public ForkJoinWorkerThread newThread(ForkJoinPool pool) {
      ForkJoinWorkerThread thread = new ForkJoinWorkerThread(pool) {};
      thread.setContextClassLoader(INSTANCE);
      return thread;
    }
  }
}
