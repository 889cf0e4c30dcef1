package io.rankmesh.internal.proc.lifecycle;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.LoggerContextListener;
import ch.qos.logback.classic.turbo.TurboFilter;
import ch.qos.logback.core.spi.FilterReply;
import io.rankmesh.topology.ActorId;
import org.slf4j.LoggerFactory;
import org.slf4j.MDC;
import org.slf4j.Marker;

/**
 * Sets {@code mesh.world}, {@code mesh.rank} and {@code mesh.actor} in the MDC when the code of a
 * user actor logs on a thread of the actor.
 *
 * <p>Logback calls this filter before it creates an event. Setting the MDC costs more than handling
 * many messages, so only actors that log pay for it. This class is loaded only if the application
 * logs with Logback.
 */
public final class LogContext extends TurboFilter implements LoggerContextListener {
  private static final String WORLD = "mesh.world";
  private static final String RANK = "mesh.rank";
  private static final String ACTOR = "mesh.actor";

  private final ThreadLocal<Boolean> isSet = ThreadLocal.withInitial(() -> false);

  private LogContext() {}

  /** Adds the filter to Logback, unless it is already installed. */
  public static void install() {
    install((LoggerContext) LoggerFactory.getILoggerFactory());
  }

  public static synchronized void install(LoggerContext logback) {
    if (logback.getTurboFilterList().stream().noneMatch(LogContext.class::isInstance)) {
      LogContext filter = new LogContext();
      logback.addTurboFilter(filter);
      logback.addListener(filter);
    }
  }

  @Override
  public FilterReply decide(
      Marker marker,
      Logger logger,
      Level level,
      String format,
      Object[] parameters,
      Throwable failure) {
    if (level.isGreaterOrEqual(logger.getEffectiveLevel())) {
      ActorThread.currentActor().ifPresentOrElse(this::set, this::clear);
    }
    return FilterReply.NEUTRAL;
  }

  private void set(ActorId actor) {
    MDC.put(WORLD, actor.world().name());
    MDC.put(RANK, actor.owner().rank().toString());
    MDC.put(ACTOR, actor.name());
    isSet.set(true);
  }

  /** Removes the values of an actor that has run on this thread, but none that a user has set. */
  private void clear() {
    if (isSet.get()) {
      MDC.remove(WORLD);
      MDC.remove(RANK);
      MDC.remove(ACTOR);
      isSet.set(false);
    }
  }

  @Override
  public boolean isResetResistant() {
    return true;
  }

  /** Adds the filter again, because a new configuration removes all filters. */
  @Override
  public void onReset(LoggerContext logback) {
    logback.addTurboFilter(this);
  }

  @Override
  public void onStart(LoggerContext logback) {}

  @Override
  public void onStop(LoggerContext logback) {}

  @Override
  public void onLevelChange(Logger logger, Level level) {}
}
