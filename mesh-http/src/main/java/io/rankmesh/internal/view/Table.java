package io.rankmesh.internal.view;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/** Formats aligned columns with headers: numbers to the right, other cells to the left. */
final class Table {
  private final List<List<String>> lines = new ArrayList<>();
  private final int[] widths;
  private final boolean[] numeric;

  /** A number with its unit, which is aligned like a number. */
  record Quantity(String text) {
    @Override
    public String toString() {
      return text;
    }
  }

  Table(String... headers) {
    widths = new int[headers.length];
    numeric = new boolean[headers.length];
    row((Object[]) headers);
  }

  /** Adds a row with a cell for each header. The first row determines the alignment. */
  Table row(Object... cells) {
    List<String> line = new ArrayList<>();
    for (int column = 0; column < numeric.length; column++) {
      boolean isNumber = cells[column] instanceof Number || cells[column] instanceof Quantity;
      numeric[column] |= lines.size() == 1 && isNumber;
      line.add(Words.printable(cells[column].toString()).replaceAll("[\n\t]", " "));
      widths[column] = Math.max(widths[column], line.get(column).length());
    }
    lines.add(line);
    return this;
  }

  /** Returns the lines without trailing spaces. */
  String text() {
    return lines.stream().map(this::text).collect(Collectors.joining("\n"));
  }

  /** Returns the table, or this text if it has no rows. */
  String textOr(String ifEmpty) {
    return lines.size() == 1 ? ifEmpty : text();
  }

  private String text(List<String> line) {
    StringBuilder text = new StringBuilder();
    for (int column = 0; column < widths.length; column++) {
      String cell = line.get(column);
      String padding = " ".repeat(widths[column] - cell.length());
      text.append(numeric[column] ? padding + cell : cell + padding).append("  ");
    }
    return text.toString().stripTrailing();
  }
}
