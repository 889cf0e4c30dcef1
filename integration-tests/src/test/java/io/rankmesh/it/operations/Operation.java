package io.rankmesh.it.operations;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * A planned change.
 *
 * @param command its arguments on the command line
 * @param call requests it through the API instead
 * @param hasTakenEffect whether the mesh shows the change, once it is at rest
 */
record Operation(
    List<String> command, Supplier<CompletableFuture<?>> call, BooleanSupplier hasTakenEffect) {
  @Override
  public String toString() {
    return String.join(" ", command);
  }
}
