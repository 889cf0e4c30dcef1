package io.rankmesh.internal.host;

import akka.actor.typed.ActorRef;
import akka.actor.typed.javadsl.ActorContext;
import io.rankmesh.internal.host.service.HostedServices;
import io.rankmesh.internal.host.service.ServiceEvent;
import io.rankmesh.internal.time.Timers;
import java.time.Duration;
import java.time.Instant;

/** Gives {@link HostedServices} the mailbox, the timers and the clock of the host's agent. */
record ServiceContext(
    ActorRef<HostAgentCommand> agent, Timers<HostAgentCommand> timers, HostSetup setup)
    implements HostedServices.Context {

  static HostedServices createServices(
      ActorContext<HostAgentCommand> context, Timers<HostAgentCommand> timers, HostSetup setup) {
    return new HostedServices(
        context.getSystem(),
        new ServiceContext(context.getSelf(), timers, setup),
        setup.settings().concurrentPreparations(),
        setup.settings().resources().capacityBytes(),
        setup.procSettings().ongoingWorkTimeout());
  }

  @Override
  public void tell(ServiceEvent event) {
    agent.tell(new HostAgentCommand.ServiceChanged(event));
  }

  @Override
  public void schedule(ServiceEvent event, Duration delay) {
    timers.startSingleTimer(new HostAgentCommand.ServiceChanged(event), delay);
  }

  @Override
  public void reportAfter(Duration delay) {
    HostAgentCommand due = new HostAgentCommand.ReportServices();
    if (!timers.isTimerActive(due)) {
      timers.startSingleTimer(due, delay);
    }
  }

  @Override
  public Instant now() {
    return setup.now();
  }
}
