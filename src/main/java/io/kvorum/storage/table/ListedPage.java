package io.kvorum.storage.table;

import java.util.List;

/**
 * One page of a key listing: keys that hold a value, sorted by their UTF-8 bytes.
 *
 * @param upTo the last key that was examined, which need not be in the page. The next page starts after it. Null on the
 *     last page
 */
public record ListedPage(List<ListedKey> keys, String upTo) {}
