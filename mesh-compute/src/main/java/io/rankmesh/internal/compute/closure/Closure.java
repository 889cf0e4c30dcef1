package io.rankmesh.internal.compute.closure;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import com.fasterxml.jackson.annotation.JsonTypeName;
import io.rankmesh.internal.compute.transport.LargeValues;
import java.time.Duration;
import java.util.Optional;

/**
 * A serialized function with the values that it has captured.
 *
 * @param bytes the function, or a reference of {@link LargeValues} to it
 * @param driver serves the classes that a rank lacks, and the initializers of the function's
 *     RankLocals
 * @param source identifies the class loader of the function on the driver
 * @param version grows when the driver has redefined a class, as JShell does
 * @param isOfShell whether the function was typed into JShell
 * @param sessionTimeout how long a rank keeps the {@link DriverSession} of a driver that is silent
 * @param statics the static fields that the function reads, if any
 */
@JsonTypeName("closure")
public record Closure(
    byte[] bytes,
    ActorRef<CodeServer.Command> driver,
    String source,
    int version,
    boolean isOfShell,
    Duration sessionTimeout,
    Optional<StaticValues> statics) {
  /**
   * Returns a copy to send to the ranks, in which a large function is replaced by a reference. The
   * ranks can fetch the function until this closure is garbage collected.
   */
  public Closure offer(ActorSystem<?> system) {
    return new Closure(
        LargeValues.offer(system, bytes),
        driver,
        source,
        version,
        isOfShell,
        sessionTimeout,
        statics);
  }
}
