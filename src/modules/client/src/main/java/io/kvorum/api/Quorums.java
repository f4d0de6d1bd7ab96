package io.kvorum.api;

import io.kvorum.client.DeleteOptions;
import io.kvorum.client.GetOptions;
import io.kvorum.client.PutOptions;

/**
 * The client's default quorums, for requests that specify none.
 *
 * @param r null for the node's default
 * @param w null for the node's default
 */
record Quorums(String r, String w) {

    GetOptions forGet(ReadOptions options) {
        return options.orR(r).forGet();
    }

    PutOptions forPut(WriteOptions options) {
        return options.orW(w).forPut();
    }

    DeleteOptions forDelete(WriteOptions options) {
        return options.orW(w).forDelete();
    }
}
