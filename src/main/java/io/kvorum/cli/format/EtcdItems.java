package io.kvorum.cli.format;

import com.fasterxml.jackson.core.JsonParser;
import io.kvorum.cli.entry.EntryForm;
import io.kvorum.cli.entry.Item;
import io.kvorum.cli.entry.RawJson;
import io.kvorum.cli.entry.RawJson.NotReadable;
import io.kvorum.json.fast.Utf8;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Queue;

/**
 * Reads the output of {@code etcdctl get -w json}, which has keys and values in base64. It omits empty values, and with {@code --keys-only}
 * all values. Keys without a value are therefore held back until another key shows that the file has values.
 */
final class EtcdItems extends PageItems {
    static final String ARRAY = "kvs";

    private static final int MAX_HELD = 10_000;

    private final Queue<Item> held = new ArrayDeque<>();
    private final EtcdLeases leases;
    private boolean hasValues;
    private long leased;

    private EtcdItems(InputStream in, ImportOptions options) throws IOException {
        super(in, ARRAY, options.partial());
        this.leases = options.leases();
        this.hasValues = options.emptyValues();
    }

    /**
     * Opens the input. Unless the user has decided about leases, all of it is searched for them before the first key is written. A pipe can
     * be read only once, so that search works on a temporary copy.
     */
    static EtcdItems open(InputStream in, ImportOptions options) throws IOException {
        if (options.leases() != null) {
            return new EtcdItems(in, options);
        }
        FileChannel copy = temporaryFile();
        try (in) {
            in.transferTo(Channels.newOutputStream(copy));
            new EtcdItems(Channels.newInputStream(copy.position(0)), options).requireNoLeases();
            return new EtcdItems(Channels.newInputStream(copy.position(0)), options);
        } catch (IOException e) {
            copy.close();
            throw e;
        }
    }

    private static FileChannel temporaryFile() throws IOException {
        try {
            return FileChannel.open(
                    Files.createTempFile("kvorum-import", null),
                    StandardOpenOption.READ,
                    StandardOpenOption.WRITE,
                    StandardOpenOption.DELETE_ON_CLOSE);
        } catch (IOException e) {
            throw new IOException(
                    "cannot create a temporary file (" + e.getMessage() + ") to search the input for etcd leases."
                            + " With --leases, the import needs none",
                    e);
        }
    }

    private void requireNoLeases() throws IOException {
        parser.disable(JsonParser.Feature.AUTO_CLOSE_SOURCE);
        Item item = next();
        while (item != null) {
            item = next();
        }
        if (leased > 0) {
            throw new IOException(
                    (leased == 1 ? "1 key has an etcd lease" : leased + " keys have etcd leases")
                            + ", and the export does not say when a lease ends. Nothing was written. Use \"--leases skip\" to"
                            + " leave such keys out, \"--leases 10m\" to give them a TTL, or \"--leases none\" to keep them forever");
        }
    }

    @Override
    Item read() throws IOException {
        while (!hasValues) {
            Item item = super.read();
            if (item == null && held.isEmpty()) {
                return null;
            }
            if (item == null || held.size() == MAX_HELD) {
                throw new IOException(
                        "the file has keys but no values. If it came from \"etcdctl get --keys-only\", export again"
                                + " without that flag. To store empty values, use --empty-values");
            }
            held.add(item);
        }
        return held.isEmpty() ? super.read() : held.poll();
    }

    @Override
    Item entry(long line, String json) {
        String key = null;
        try {
            Map<String, String> members = RawJson.members(json);
            hasValues |= members.containsKey("value");
            // If decoding fails, the error shows the key as it appears in the file.
            key = EntryForm.key(members);
            String decoded = Utf8.decodeOrNull(EntryForm.decoded("key", members.get("key")));
            if (decoded == null) {
                throw new NotReadable("the base64 key does not decode to valid UTF-8");
            }
            key = decoded;
            String put = EntryForm.putOfBase64(key, members.get("value"));
            boolean isLeased = !members.getOrDefault("lease", "0").matches("\"?0\"?");
            leased += isLeased ? 1 : 0;
            return new Item.Entry(line, key, isLeased && leases != null ? asChosen(put) : List.of(put));
        } catch (NotReadable e) {
            return new Item.Refused(line, key, e.getMessage());
        }
    }

    /** An entry without a put counts as expired. */
    private List<String> asChosen(String put) {
        return leases.skips()
                ? List.of()
                : List.of("{\"ttl\":" + RawJson.string(leases.choice()) + "," + put.substring(1));
    }
}
