package io.kvorum.cli.format;

import io.kvorum.cli.entry.EntryForm;
import io.kvorum.cli.entry.Item;
import io.kvorum.cli.entry.Items;
import io.kvorum.cli.entry.RawJson;
import io.kvorum.cli.entry.RawJson.NotReadable;
import io.kvorum.version.ExpiryText;
import java.io.IOException;
import java.math.BigDecimal;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Converts each entry's {@code expires} and {@code ttl} from the notations of databases and Redis to that of the API. */
public final class ExpiryItems implements Items {
    private static final String EXPIRES = "expires";
    private static final String TTL = "ttl";

    /** Ways to say "no expiry": Redis's -1, the SQL clients' words for NULL, and MySQL's zero date. */
    private static final Pattern NEVER =
            Pattern.compile("(?i)|-1(\\.0+)?|null|\\\\N|\\(nil\\)|none|never|infinity|0000-00-00( 00:00:00(\\.0+)?)?");
    /** Redis reports -2 for a key that expired during the export. */
    private static final Pattern ENDED = Pattern.compile("(?i)-2(\\.0+)?|-infinity");

    /** Unix seconds have ten digits from 2001 to 2286, so the length distinguishes them from milli-, micro- and nanoseconds. */
    private static final Pattern UNIX_TIME = Pattern.compile("(\\d{10}|253402300799)((?:\\d{3}){0,3})(?:\\.(\\d+))?");

    private static final Pattern TIMESTAMP = Pattern.compile("(?i)(?<date>\\d{4}-\\d\\d-\\d\\d)"
            + "(?:[T ](?<time>\\d\\d:\\d\\d(?::\\d\\d(?:\\.\\d+)?)?) ?"
            + "(?:(?<utc>Z|UTC|GMT)|(?<offset>[+-][\\d:]+)(?: [A-Z]{3,5})?|(?<region>[A-Z]+/[\\w/+-]+))?)?");
    private static final Pattern INTERVAL =
            Pattern.compile("(?:(\\d+) days?,? ?)?(?:(\\d+):([0-5]\\d):([0-5]\\d(?:\\.\\d+)?))?");
    private static final Pattern NUMBER = Pattern.compile("\\d+(\\.\\d+)?");
    private static final Pattern SCIENTIFIC = Pattern.compile("\\d(\\.\\d{1,20})?[eE][+-]?\\d{1,2}");
    private static final Pattern THOUSANDS = Pattern.compile("[1-9]\\d{0,2}\\.\\d{3}");
    private static final Instant LAST = Instant.parse("9999-12-31T23:59:59.999Z");

    private final Items items;
    private final ZoneId zone;
    private final TtlUnit unit;
    private boolean sawUnixTimeAsTtl;
    private boolean sawThousands;

    /** The unit of a TTL that is a bare number. */
    public enum TtlUnit {
        S,
        MS;

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /**
     * Wraps the entries of a file.
     *
     * @param zone the zone for times that have none; null to reject such times
     * @param unit null if the user gave none, which means seconds
     */
    public ExpiryItems(Items items, ZoneId zone, TtlUnit unit) {
        this.items = items;
        this.zone = zone;
        this.unit = unit;
    }

    @Override
    public Item next() throws IOException {
        Item item = items.next();
        if (!(item instanceof Item.Entry entry)) {
            return item;
        }
        try {
            List<String> puts = new ArrayList<>();
            for (String put : entry.puts()) {
                puts.add(put.contains("\"" + EXPIRES + "\"") || put.contains("\"" + TTL + "\"") ? rewritten(put) : put);
            }
            return new Item.Entry(entry.line(), entry.key(), puts);
        } catch (NotReadable e) {
            return new Item.Refused(entry.line(), entry.key(), e.getMessage());
        }
    }

    private String rewritten(String put) throws NotReadable {
        Map<String, String> members = RawJson.members(put);
        String expires = text(members.remove(EXPIRES));
        String ttl = text(members.remove(TTL));
        if (ENDED.matcher(expires).matches() || ENDED.matcher(ttl).matches()) {
            members.put(EXPIRES, RawJson.string(ExpiryText.moment(0)));
        } else {
            if (!NEVER.matcher(expires).matches()) {
                members.put(
                        EXPIRES,
                        RawJson.string(ExpiryText.moment(moment(expires).toEpochMilli())));
            }
            if (!NEVER.matcher(ttl).matches()) {
                members.put(TTL, RawJson.string(duration(ttl)));
            }
        }
        return EntryForm.put(members.get("key"), members);
    }

    private static String text(String json) {
        return json == null
                ? ""
                : Objects.requireNonNullElse(RawJson.text(json), json).strip();
    }

    private Instant moment(String text) throws NotReadable {
        Matcher unix = UNIX_TIME.matcher(text);
        if (unix.matches()) {
            String fraction = unix.group(2) + Objects.requireNonNullElse(unix.group(3), "") + "000";
            return Instant.ofEpochMilli(Long.parseLong(unix.group(1) + fraction.substring(0, 3)));
        }
        Matcher timestamp = TIMESTAMP.matcher(text);
        if (!timestamp.matches()) {
            throw notAMoment(text);
        }
        Instant moment;
        try {
            String time = Objects.requireNonNullElse(timestamp.group("time"), "00:00");
            // Unlike LocalDateTime, Instant reads 24:00:00 and leap seconds, which the API takes too.
            Instant asUtc = Instant.parse(timestamp.group("date") + "T" + time + (time.length() == 5 ? ":00Z" : "Z"));
            // If clocks go back and a time occurs twice, take the later one, so that no value expires early.
            moment = asUtc.atZone(ZoneOffset.UTC)
                    .withZoneSameLocal(zoneOf(timestamp))
                    .withLaterOffsetAtOverlap()
                    .toInstant();
        } catch (DateTimeException e) {
            throw notAMoment(text);
        }
        if (moment.isBefore(Instant.EPOCH)) {
            throw notAMoment(text);
        }
        // Databases use the last second of 9999 for "never". West of Greenwich, that is in the year 10000 in UTC.
        return moment.isAfter(LAST) ? LAST : moment;
    }

    private ZoneId zoneOf(Matcher timestamp) throws NotReadable {
        if (timestamp.group("utc") != null) {
            return ZoneOffset.UTC;
        }
        String named = timestamp.group("offset") != null ? timestamp.group("offset") : timestamp.group("region");
        if (named == null && zone == null) {
            throw new NotReadable("the expiry time \"" + timestamp.group()
                    + "\" has no time zone. Specify one, for example --time-zone UTC or --time-zone Europe/Berlin");
        }
        return named == null ? zone : ZoneId.of(named);
    }

    private static NotReadable notAMoment(String text) {
        return new NotReadable("the expiry time " + RawJson.string(text) + " is invalid. Use a Unix time or a"
                + " timestamp like \"2030-12-24 20:15:30+01\" (1970 or later). Leave it empty for no expiry. For"
                + " durations, use --ttl-column");
    }

    /** Converts a TTL. An unknown notation is passed on for the node to parse or reject. */
    private String duration(String text) {
        if (SCIENTIFIC.matcher(text).matches()) {
            return duration(new BigDecimal(text).stripTrailingZeros().toPlainString());
        }
        if (NUMBER.matcher(text).matches()) {
            sawUnixTimeAsTtl |= unit == null && UNIX_TIME.matcher(text).matches();
            sawThousands |= THOUSANDS.matcher(text).matches();
            return unit == null ? text : text + unit;
        }
        Matcher interval = INTERVAL.matcher(text);
        if (!interval.matches()) {
            return text;
        }
        return (interval.group(1) == null ? "" : interval.group(1) + "d")
                + (interval.group(2) == null
                        ? ""
                        : interval.group(2) + "h" + interval.group(3) + "m" + interval.group(4) + "s");
    }

    @Override
    public List<String> warnings() {
        List<String> warnings = new ArrayList<>(items.warnings());
        if (sawUnixTimeAsTtl) {
            warnings.add(
                    "some TTLs are longer than 30 years. If they are Unix times (as in DynamoDB), import again with"
                            + " --expires-column. If they are milliseconds, import again with --ttl-unit ms");
        }
        if (sawThousands) {
            warnings.add("TTLs like \"86.400\" were read as decimal numbers (86.4). If the dot is a thousands"
                    + " separator, remove it and import again");
        }
        return warnings;
    }

    @Override
    public void close() throws IOException {
        items.close();
    }
}
