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
 * The outcomes of a reserved key's recent writes with an id, which let a retry get the original response instead of
 * being applied twice. A Paxos round decodes the receipts, changes them, and attaches them to the sibling that it
 * writes. They are therefore stored atomically with their effect, and are never merged: the receipts of a round that
 * lost vanish with it.
 *
 * <p>A write is identified by its client and its <em>birth</em>, the time at which the call began (see
 * {@link WriteId}). A write without a receipt was either never applied, or {@linkplain #mayHaveForgotten forgotten}.
 * Any code that drops a receipt must keep these cases distinguishable, by raising the horizon or the client's
 * {@code done} to the write's birth.
 *
 * @see <a href="https://web.stanford.edu/~ouster/cgi-bin/papers/rifl.pdf">Lee et al., Implementing Linearizability at
 *     Large Scale and Low Latency</a>
 */
public final class Receipts {
    static final int MAX_CLIENTS = 256;
    static final int MAX_BYTES = 192 * 1024;

    /** A larger value and the largest taken one would not fit into one line of the log. */
    private static final int LARGEST_BESIDE_TAKEN = 16 << 20;

    /** The clients by the hash of their names, least recently active first. */
    final Map<Long, Client> clients = new LinkedHashMap<>();
    /** A write that was born up to this time may have been applied even if it has no receipt. */
    HybridTimestamp horizon;
    /** The timestamp of the last plain write that a round found. Plain writes leave no receipt. */
    HybridTimestamp plainHorizon;

    /** The receipts of one client. */
    static final class Client {
        /** The receipts by birth. All births are later than {@link #done}. */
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
     * The receipts that a round starts from. A record without receipts may have lost them, so its own age serves as the
     * horizon.
     *
     * @param found the merged state that a majority held before it promised
     * @param floorMillis the highest promise floor in that majority; older receipts may have been purged
     */
    public static Receipts of(Versioned found, long floorMillis) {
        // A record from before a purge can carry the receipts of a round that was never chosen.
        boolean mayBeStale = floorMillis > 0 && found.maxTimestamp().millis() <= floorMillis;
        Receipts receipts = mayBeStale ? null : ReceiptsCodec.decode(found.last());
        if (receipts == null) {
            HybridTimestamp written = found.maxTimestamp();
            receipts = new Receipts(written.compareTo(found.promised()) < 0 ? written : found.promised(), written);
        }
        if (floorMillis > 0) {
            receipts.horizon = receipts.horizon.max(HybridTimestamp.ofMillis(floorMillis + 1));
        }
        return receipts;
    }

    /** The receipts in a key's last write, which may be null. Unlike {@link #of}, they cannot tell what was forgotten. */
    public static Receipts carriedBy(Sibling last) {
        return Objects.requireNonNullElseGet(
                ReceiptsCodec.decode(last), () -> new Receipts(HybridTimestamp.ZERO, HybridTimestamp.ZERO));
    }

    /** Whether a key's last write, which may be null, has a receipt of the write with this id. */
    public static boolean isIn(Sibling last, WriteId id) {
        return carriedBy(last).get(id.clientHash(), id.birth()) != null;
    }

    /** The write's receipt, or null if it has none. */
    public Receipt get(long client, HybridTimestamp birth) {
        Client known = clients.get(client);
        return known == null ? null : known.receipts.get(birth);
    }

    /**
     * Whether a missing receipt proves nothing: a round may have applied the write anyway, or its client has stopped
     * waiting for it.
     */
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
     * Attaches these receipts to the state that a round is about to write, dropping old ones to stay within the limits.
     *
     * @param oldestMillis receipts of writes that were born before this time are dropped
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
        while (text.length() > MAX_BYTES && text.length() > MAX_BYTES + sparedChars(next.last())) {
            dropOlderHalf();
            text = ReceiptsCodec.encode(this, next.last());
        }
        return withAttributes(next, next.last().attributes().with(Attribute.RECEIPTS, text));
    }

    /** The limit spares one value, because nothing else holds what a take has deleted. */
    private long sparedChars(Sibling last) {
        if (!last.isTombstone() && last.value().bytes().length > LARGEST_BESIDE_TAKEN) {
            return 0;
        }
        return clients.values().stream()
                .flatMap(client -> client.receipts.values().stream())
                .mapToLong(receipt ->
                        receipt.value() == null ? 0 : 4L * receipt.value().bytes().length / 3)
                .max()
                .orElse(0);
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

    /**
     * Whether removing an idle record's receipts is worth a write: they cover several writes, or contain a value that
     * the key no longer holds.
     */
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

    /** The state without its receipts. The result wins every merge with the state that still has them. */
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
