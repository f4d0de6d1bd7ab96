package io.kvorum.cli.terminal;

import java.util.ArrayList;
import java.util.List;

/** A table with aligned columns, two spaces apart. Cells with ids contain no spaces, so that awk can parse them. */
public final class TextTable {
    private final List<String[]> rows = new ArrayList<>();
    private final int[] widths;

    public TextTable(String... headings) {
        rows.add(headings);
        widths = new int[headings.length];
    }

    /** Adds a row with as many cells as there are headings; null is shown as a dash. */
    public TextTable row(Object... cells) {
        String[] row = new String[cells.length];
        for (int i = 0; i < cells.length; i++) {
            row[i] = cells[i] == null ? "-" : shown(cells[i].toString());
        }
        rows.add(row);
        return this;
    }

    /** Escapes a cell, so that it stays on one line and its width is measured as printed. */
    private static String shown(String cell) {
        return TerminalOutput.visible(cell).replace("\n", "\\n").replace("\t", "\\t");
    }

    @Override
    public String toString() {
        return String.join("\n", lines());
    }

    /** Removes and returns the rows added so far. Later rows keep the same column widths, unless a cell is longer. */
    public List<String> takeLines() {
        List<String> lines = lines();
        rows.clear();
        return lines;
    }

    private List<String> lines() {
        for (String[] row : rows) {
            for (int i = 0; i < row.length; i++) {
                widths[i] = Math.max(widths[i], row[i].length());
            }
        }
        List<String> lines = new ArrayList<>(rows.size());
        for (String[] row : rows) {
            StringBuilder line = new StringBuilder();
            for (int i = 0; i < row.length; i++) {
                line.append(row[i]).append(" ".repeat(widths[i] - row[i].length() + 2));
            }
            lines.add(line.toString().stripTrailing());
        }
        return lines;
    }
}
