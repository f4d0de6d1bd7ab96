package io.kvorum.replication.members;

import io.kvorum.cluster.CleanupReports;
import io.kvorum.cluster.CleanupReports.Place;
import io.kvorum.cluster.CleanupReports.Report;
import io.kvorum.cluster.Topology;
import io.kvorum.storage.metadata.SealedJson;
import io.kvorum.version.MalformedRecordException;
import io.kvorum.version.WholeNumber;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The format of {@link CleanupReports}, on disk and between nodes. A member is {@code id:joinedAt:zone}. Members
 * mostly share their bound, so the reports are grouped by it, as {@code n;stayed;id:generation,…}:
 * <pre>{"layout":4,"move":0,"members":"a:1:,b:1:,c:7:","cleanedUp":"3;a,b;a:1,b:2|3;a,b,c;c:1",…}</pre>
 */
public final class CleanupReportsCodec {
    private static final String LAYOUT = "layout";
    private static final String MOVE = "move";
    private static final String MEMBERS = "members";
    private static final String REPORTS = "cleanedUp";

    private CleanupReportsCodec() {}

    /** Adds the reports to the object, unless there are none. */
    public static SealedJson write(CleanupReports all, SealedJson json) {
        if (all.reports().isEmpty()) {
            return json;
        }
        StringJoiner members = new StringJoiner(",");
        new TreeMap<>(all.members())
                .forEach((id, place) -> members.add(id + ":" + place.joinedAt() + ":" + place.zone()));
        Map<Report, String> bounds = new HashMap<>();
        Map<String, StringJoiner> groups = new TreeMap<>();
        new TreeMap<>(all.reports()).forEach((id, report) -> groups.computeIfAbsent(
                        bounds.computeIfAbsent(report, CleanupReportsCodec::bound), first -> new StringJoiner(","))
                .add(id + ":" + report.generation()));
        StringJoiner reports = new StringJoiner("|");
        groups.forEach((bound, ids) -> reports.add(bound + ";" + ids));
        return json.put(LAYOUT, all.version())
                .put(MOVE, all.move())
                .put(MEMBERS, members.toString())
                .put(REPORTS, reports.toString());
    }

    private static String bound(Report report) {
        return report.n() + ";" + String.join(",", new TreeSet<>(report.stayed()));
    }

    /** Reads the reports of an object, which may have none. */
    public static CleanupReports read(SealedJson json) throws MalformedRecordException {
        if (!json.has(REPORTS)) {
            return CleanupReports.NONE;
        }
        Map<String, Place> members = new HashMap<>();
        for (String member : items(json.text(MEMBERS))) {
            String[] parts = parts(member, ":", 3);
            members.put(parts[0], new Place(number(parts[1], Long.MAX_VALUE), parts[2]));
        }
        Map<String, Report> reports = new HashMap<>();
        for (String group : json.text(REPORTS).split("\\|", -1)) {
            String[] parts = parts(group, ";", 3);
            int n = (int) number(parts[0], Topology.MAX_MEMBERS);
            Set<String> stayed = Set.copyOf(items(parts[1]));
            for (String member : items(parts[2])) {
                String[] report = parts(member, ":", 2);
                reports.put(report[0], new Report(number(report[1], Long.MAX_VALUE), stayed, n));
            }
        }
        return new CleanupReports(json.number(LAYOUT), json.number(MOVE), members, reports);
    }

    private static List<String> items(String text) {
        return text.isEmpty() ? List.of() : List.of(text.split(",", -1));
    }

    private static String[] parts(String text, String separator, int count) throws MalformedRecordException {
        String[] parts = text.split(separator, -1);
        if (parts.length != count) {
            throw MalformedRecordException.content(
                    "expected " + count + " parts separated by \"" + separator + "\" in a cleanup report");
        }
        return parts;
    }

    private static long number(String text, long max) throws MalformedRecordException {
        long number = WholeNumber.parse(text);
        if (number < 1 || number > max) {
            throw MalformedRecordException.content("expected a number from 1 to " + max + " in a cleanup report");
        }
        return number;
    }
}
