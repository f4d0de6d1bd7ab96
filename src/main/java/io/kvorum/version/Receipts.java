package io.kvorum.version;

import java.util.Collection;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;

/**
 * What a reserved key remembers of the writes with an id, as one round reads and changes it. Receipts are an attribute of the sibling that a
 * round writes. So they are stored together with their effect, and are never joined: those of a round that lost vanish with it.
 *
 * <p>A write without a receipt was either never applied, or {@linkplain #mayHaveForgotten forgotten}. Whatever drops a receipt must keep
 * these apart, by raising the horizon or the client's {@code done} to its birth.
 *
 * @see <a href="https://web.stanford.edu/~ouster/cgi-bin/papers/rifl.pdf">Lee et al., Implementing Linearizability at Large Scale and Low
 *     Latency</a>
 */
public final class Receipts {
    static final int MAX_CLIENTS = 256;
    static final int MAX_BYTES = 192 * 1024;

    /** By the hash of their names, least recently active first. */
    final Map<Long, Client> clients = new LinkedHashMap<>();
    /** A round may have applied a write that was born up to this time, although it has no receipt. */
    HybridTimestamp horizon;
    /** The timestamp of the last plain write that a round found. Plain writes leave no receipt. */
    HybridTimestamp plainHorizon;

    /** One client's part. */
    static final class Client {
        /** By birth; all are later than {@link #done}. */
        final NavigableMap<HybridTimestamp, Receipt> receipts = new TreeMap<>();
        /** The client's calls up to this birth have ended. */
        HybridTimestamp done = HybridTimestamp.ZERO;

        private HybridTimestamp latest() {
            return receipts.isEmpty() ? done : receipts.lastKey();
        }

        private void forgetUpTo(HybridTimestamp birth) {
            done = done.max(birth);
            receipts.headMap(birth, true).clear();
        }
    }

    Receipts(HybridTimestamp horizon, HybridTimestamp plainHorizon) {
        this.horizon = horizon;
        this.plainHorizon = plainHorizon;
    }

    /**
     * What a round starts from. A record without the attribute may have lost it, so its own age is the horizon.
     *
     * @param found the join of what a majority held before it promised
     * @param floorMillis the highest promise floor of that majority: older receipts may have been purged
     */
    public static Receipts of(Versioned found, long floorMillis) {
        Receipts receipts = ReceiptsCodec.decode(found.last());
        if (receipts == null) {
            HybridTimestamp written = found.maxTimestamp();
            receipts = new Receipts(written.compareTo(found.promised()) < 0 ? written : found.promised(), written);
        }
        if (floorMillis > 0) {
            receipts.horizon = receipts.horizon.max(HybridTimestamp.ofMillis(floorMillis + 1));
        }
        return receipts;
    }

    /** Null if the write has no receipt. */
    public Receipt get(long client, HybridTimestamp birth) {
        Client known = clients.get(client);
        return known == null ? null : known.receipts.get(birth);
    }

    /** Whether a round may have applied this write although it has no receipt, or its client has stopped waiting for it. */
    public boolean mayHaveForgotten(long client, HybridTimestamp birth) {
        Client known = clients.get(client);
        return birth.compareTo(known == null ? horizon : horizon.max(known.done)) <= 0;
    }

    /** Whether the key may have had a plain write since this time. */
    public boolean hadPlainWriteSince(HybridTimestamp birth) {
        return birth.compareTo(plainHorizon) <= 0;
    }

    public void put(long client, HybridTimestamp birth, Receipt receipt) {
        Client known = active(client);
        if (birth.compareTo(known.done) > 0) {
            known.receipts.put(birth, receipt);
        }
    }

    /** Notes that the client's calls up to this birth have ended, and drops their receipts. */
    public void acknowledge(long client, HybridTimestamp done) {
        active(client).forgetUpTo(done);
    }

    private Client active(long client) {
        Client known = Objects.requireNonNullElseGet(clients.remove(client), Client::new);
        clients.put(client, known);
        return known;
    }

    /**
     * The state that a round writes, with these receipts as far as the limits allow.
     *
     * @param oldestMillis receipts of writes that were born earlier are dropped
     */
    public Versioned attachTo(Versioned next, long oldestMillis) {
        HybridTimestamp oldest = HybridTimestamp.ofMillis(Math.max(0, oldestMillis));
        for (Iterator<Client> all = clients.values().iterator(); all.hasNext(); ) {
            Client client = all.next();
            if (client.latest().compareTo(oldest) < 0 || clients.size() > MAX_CLIENTS) {
                horizon = horizon.max(client.latest());
                all.remove();
            } else if (client.receipts.lowerKey(oldest) != null) {
                client.forgetUpTo(client.receipts.lowerKey(oldest));
            }
        }
        String text = ReceiptsCodec.encode(this, next.last());
        while (text.length() > MAX_BYTES) {
            dropOlderHalf();
            text = ReceiptsCodec.encode(this, next.last());
        }
        return withAttributes(next, next.last().attributes().with(Attribute.RECEIPTS, text));
    }

    private void dropOlderHalf() {
        List<HybridTimestamp> births = clients.values().stream()
                .flatMap(client -> client.receipts.keySet().stream())
                .sorted()
                .toList();
        HybridTimestamp middle = births.get((births.size() - 1) / 2);
        for (Client client : clients.values()) {
            HybridTimestamp dropped = client.receipts.floorKey(middle);
            if (dropped != null) {
                client.forgetUpTo(dropped);
            }
        }
    }

    /** Whether stripping an idle record is worth a write: it remembers several writes, or a value that the key no longer holds. */
    public static boolean areWorthStripping(Versioned state) {
        Receipts receipts = state.siblings().size() == 1 ? ReceiptsCodec.decode(state.last()) : null;
        if (receipts == null || receipts.clients.isEmpty()) {
            return false;
        }
        Collection<Receipt> kept =
                receipts.clients.values().iterator().next().receipts.values();
        if (receipts.clients.size() > 1 || kept.size() > 1) {
            return true;
        }
        Sibling last = state.last();
        return kept.stream()
                .anyMatch(only -> only.value() != null
                        && (last.isTombstone() || !last.dot().equals(only.dot())));
    }

    /** The state without its receipts. It wins every merge with the state that has them. */
    public static Versioned stripped(Versioned state) {
        return withAttributes(state, state.last().attributes().without(Attribute.RECEIPTS));
    }

    private static Versioned withAttributes(Versioned state, Attributes attributes) {
        Sibling last = state.last();
        return Versioned.of(
                state.context(),
                List.of(new Sibling(last.dot(), last.timestamp(), last.value(), attributes)),
                state.attributes());
    }
}
