package io.rankmesh.it.debugged;

import com.sun.jdi.Bootstrap;
import com.sun.jdi.VirtualMachine;
import com.sun.jdi.connect.AttachingConnector;
import com.sun.jdi.connect.Connector;
import com.sun.jdi.connect.IllegalConnectorArgumentsException;
import com.sun.jdi.event.BreakpointEvent;
import com.sun.jdi.event.ClassPrepareEvent;
import com.sun.jdi.event.Event;
import com.sun.jdi.event.EventSet;
import com.sun.jdi.request.ClassPrepareRequest;
import io.rankmesh.testing.Waiting;
import java.io.IOException;
import java.util.Map;
import java.util.Objects;

/** A debugger with a breakpoint at {@link DebuggedProgram#breakpoint}. It suspends all threads. */
final class Debugger {
  private final VirtualMachine jvm;
  private EventSet suspension;

  /** Attaches to a JVM that waits at a loopback port. */
  Debugger(String port)
      throws IOException, IllegalConnectorArgumentsException, InterruptedException {
    AttachingConnector socket =
        Bootstrap.virtualMachineManager().attachingConnectors().stream()
            .filter(connector -> connector.name().equals("com.sun.jdi.SocketAttach"))
            .findFirst()
            .orElseThrow();
    Map<String, Connector.Argument> arguments = socket.defaultArguments();
    arguments.get("hostname").setValue("127.0.0.1");
    arguments.get("port").setValue(port);
    jvm = socket.attach(arguments);
    suspension = nextEvents();
    ClassPrepareRequest loaded = jvm.eventRequestManager().createClassPrepareRequest();
    loaded.addClassFilter(DebuggedProgram.class.getName());
    loaded.enable();
  }

  /** Resumes the JVM, and waits until it is suspended at the breakpoint. */
  void runToBreakpoint() throws InterruptedException {
    do {
      suspension.resume();
      suspension = nextEvents();
      for (Event event : suspension) {
        if (event instanceof ClassPrepareEvent loaded) {
          jvm.eventRequestManager()
              .createBreakpointRequest(
                  loaded.referenceType().methodsByName("breakpoint").get(0).location())
              .enable();
        }
      }
    } while (suspension.stream().noneMatch(BreakpointEvent.class::isInstance));
  }

  private EventSet nextEvents() throws InterruptedException {
    return Objects.requireNonNull(jvm.eventQueue().remove(Waiting.LIMIT.toMillis()), "no event");
  }

  /** Lets the JVM run on without a debugger. */
  void detach() {
    jvm.dispose();
  }

  void exit(int code) {
    jvm.exit(code);
  }
}
