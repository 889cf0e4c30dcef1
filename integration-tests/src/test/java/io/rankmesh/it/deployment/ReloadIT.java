package io.rankmesh.it.deployment;

import static io.rankmesh.testing.Waiting.get;
import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.typed.ActorRef;
import akka.actor.typed.javadsl.Behaviors;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.rankmesh.ActorMesh;
import io.rankmesh.World;
import io.rankmesh.WorldSpec;
import io.rankmesh.actor.ActorType;
import io.rankmesh.actor.MeshSerializable;
import io.rankmesh.internal.launch.LocalMesh;
import io.rankmesh.it.program.Distribution;
import io.rankmesh.it.program.Program;
import io.rankmesh.testing.Waiting;
import java.lang.ref.WeakReference;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Needs a new JVM, because the first application of a JVM starts the threads that all share. */
@Tag("slow")
class ReloadIT {
  @Test
  void aTerminatedApplicationIsGarbageCollected(@TempDir Path directory) {
    List<String> command =
        List.of(
            Distribution.javaHome().resolve("bin/java").toString(),
            "-XX:TieredStopAtLevel=1",
            "-XX:SoftRefLRUPolicyMSPerMB=0",
            "-cp",
            System.getProperty("java.class.path"),
            Server.class.getName());
    try (Program server = Program.start(directory, Map.of(), command)) {
      assertThat(server.awaitExit()).as(() -> server.stderr().text()).isZero();
    }
  }

  /** Runs the application in its own class loader. The libraries and the calling thread remain. */
  public static final class Server {
    public static void main(String[] arguments) throws Exception {
      WeakReference<ClassLoader> loader = runApplication();
      Waiting.until(
          "the application's class loader is collected",
          () -> {
            System.gc();
            return loader.refersTo(null);
          });
    }

    private static WeakReference<ClassLoader> runApplication() throws Exception {
      try (ApplicationLoader loader = new ApplicationLoader()) {
        Thread.currentThread().setContextClassLoader(loader);
        loader.loadClass(Application.class.getName()).getMethod("run").invoke(null);
        return new WeakReference<>(loader);
      } finally {
        Thread.currentThread().setContextClassLoader(Server.class.getClassLoader());
      }
    }
  }

  /** Loads the classes of this file anew. */
  private static final class ApplicationLoader extends URLClassLoader {
    ApplicationLoader() {
      super(new URL[] {ReloadIT.class.getProtectionDomain().getCodeSource().getLocation()});
    }

    @Override
    protected synchronized Class<?> loadClass(String name, boolean resolve)
        throws ClassNotFoundException {
      return name.startsWith(ReloadIT.class.getName()) && findLoadedClass(name) == null
          ? findClass(name)
          : super.loadClass(name, resolve);
    }
  }

  /** Terminates with an open ask, and with timeouts that are longer than the test waits. */
  public static final class Application {
    record Ping(boolean isAnswered, ActorRef<String> replyTo) implements MeshSerializable {}

    private static final ThreadLocal<Application> CONTEXT = new ThreadLocal<>();
    private static final ActorType<Ping, String> ECHO =
        ActorType.of(
            "echo",
            Ping.class,
            String.class,
            (spawn, reply) ->
                Behaviors.receiveMessage(ping -> {
                  if (ping.isAnswered()) {
                    ping.replyTo().tell(reply);
                  }
                  return Behaviors.same();
                }));

    public static void run() {
      Config settings = ConfigFactory.parseString("mesh.link.delivery-timeout = 1h");
      try (LocalMesh local = LocalMesh.start(2, settings, ECHO)) {
        World world = get(local.mesh().createWorld(WorldSpec.named("echo").withLocalProcs()));
        ActorMesh<Ping> echo = get(world.spawn("echo", ECHO, "pong"));
        echo.askEach(String.class, (rank, to) -> new Ping(false, to))
            .withTimeout(Duration.ofHours(1))
            .gather();
        get(
            echo.ask(String.class, to -> new Ping(true, to)).stream(
                (rank, reply) -> CONTEXT.set(new Application())));
      }
    }
  }
}
