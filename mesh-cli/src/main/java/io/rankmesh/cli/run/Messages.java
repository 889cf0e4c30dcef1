package io.rankmesh.cli.run;

import io.rankmesh.cli.output.OutputPrinter;
import io.rankmesh.topology.ProcId;

/** What the command tells its user, on stderr. Does not block. */
interface Messages {
  void say(String text);

  /** Says something after the last output of a rank that has exited. */
  default void sayAfter(ProcId proc, String text) {
    say(text);
  }

  /** Returns an instance that prints each message between the ranks' output lines. */
  static Messages of(OutputPrinter printer) {
    return new Messages() {
      @Override
      public void say(String text) {
        printer.report(text);
      }

      @Override
      public void sayAfter(ProcId proc, String text) {
        printer.reportAfter(proc, text);
      }
    };
  }
}
