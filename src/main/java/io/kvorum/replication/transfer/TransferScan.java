package io.kvorum.replication.transfer;

/**
 * How a source is to find the records of a {@link TransferRequest}. Only a source that has made a {@link TransferOffer}
 * is sent {@link #BY_INDEX} or a key.
 *
 * @param afterKey the scan leaves out all keys up to this one; null for none
 */
public record TransferScan(Method method, String afterKey) {
    public static final TransferScan ALL = new TransferScan(Method.ALL, null);
    public static final TransferScan OFFER = new TransferScan(Method.OFFER, null);
    public static final TransferScan BY_INDEX = new TransferScan(Method.BY_INDEX, null);

    public enum Method {
        /** Examines every record. */
        ALL,
        /** Like {@link #ALL}, unless the source has so many records that it makes an offer instead. */
        OFFER,
        /** Looks the records up by their position on the ring, which pays for a small part of the store. */
        BY_INDEX
    }

    public static TransferScan after(String keyOrNull) {
        return new TransferScan(Method.ALL, keyOrNull);
    }
}
