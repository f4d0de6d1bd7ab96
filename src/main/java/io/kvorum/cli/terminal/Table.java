package io.kvorum.cli.terminal;

import java.util.ArrayList;
import java.util.List;

/** Aligned columns, two spaces apart. Cells hold no spaces where the values are ids, so that awk can read them too. */
public final class Table {
    private final List<String[]> rows = new ArrayList<>();
    private final int[] widths;

    public Table(String... headings) {
        rows.add(headings);
        widths = new int[headings.length];
    }

    /** Adds a row with as many cells as there are headings; null is shown as a dash. */
    public Table row(Object... cells) {
        String[] row = new String[cells.length];
        for (int i = 0; i < cells.length; i++) {
            row[i] = cells[i] == null ? "-" : shown(cells[i].toString());
        }
        rows.add(row);
        return this;
    }

    /** A cell stays on its line, and is measured as it is printed. */
    private static String shown(String cell) {
        return TerminalOutput.visible(cell).replace("\n", "\\n").replace("\t", "\\t");
    }

    @Override
    public String toString() {
        return String.join("\n", lines());
    }

    /** The rows since the last call. Those of the next are aligned with them, unless a longer cell comes. */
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
