package io.rankmesh.internal.compute.closure;

import io.rankmesh.compute.RankContext;
import io.rankmesh.compute.RankFunction;
import java.util.List;

/**
 * The function that reads variables and properties on a rank, which may inherit other values from
 * its host than the driver has. Returns null for each that is not set.
 */
public record VariableReader(List<Variable> variables) implements RankFunction<String[]> {
  @Override
  public String[] apply(RankContext rank) {
    return variables.stream()
        .map(it -> it.isProperty() ? System.getProperty(it.name()) : System.getenv(it.name()))
        .toArray(String[]::new);
  }
}
