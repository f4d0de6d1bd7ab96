package io.kvorum.cli.terminal;

import java.util.Locale;

/** Formats numbers for display. */
public final class Figures {
    private static final String[] UNITS = {"B", "KiB", "MiB", "GiB", "TiB", "PiB", "EiB"};

    private Figures() {}

    /** Formats a fraction as a percentage, without ever rounding to 0% or 100%. */
    public static String percent(double share) {
        double shown = share == 0 || share == 1 ? share : Math.max(0.001, Math.min(0.999, share));
        return String.format(Locale.ROOT, "%.1f%%", shown * 100);
    }

    /** A duration in its two largest units, for example {@code 45s}, {@code 12m30s} or {@code 26h05m}. */
    public static String duration(long seconds) {
        if (seconds < 60) {
            return seconds + "s";
        }
        return seconds < 3_600
                ? String.format(Locale.ROOT, "%dm%02ds", seconds / 60, seconds % 60)
                : String.format(Locale.ROOT, "%dh%02dm", seconds / 3_600, seconds / 60 % 60);
    }

    /** Formats a size in binary units; returns null for null. */
    public static String size(Long bytes) {
        if (bytes == null) {
            return null;
        }
        double left = bytes;
        int unit = 0;
        while (left >= 1024 && unit < UNITS.length - 1) {
            left /= 1024;
            unit++;
        }
        return String.format(Locale.ROOT, unit == 0 ? "%.0f%s" : "%.1f%s", left, UNITS[unit]);
    }
}
