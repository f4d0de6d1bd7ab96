package io.kvorum.recipe;

import io.kvorum.text.Sha256;

/** The keys of one store's sessions, and of the markers that name the new id of a session. */
record KvSessionKeys(Namespace namespace) {
    /** An id is as sensitive as a password, and keys appear in listings, logs and backups. The hash also makes a valid key of any cookie. */
    static String hash(String id) {
        return Sha256.hex(id);
    }

    String of(String id) {
        return ofHash(hash(id));
    }

    String ofHash(String hash) {
        return namespace.key(hash);
    }

    String marker(String oldHash) {
        return markerPrefix() + oldHash;
    }

    /** Within the store's prefix, so that its permissions and its quota cover the markers. */
    String markerPrefix() {
        return namespace.key("new-id:");
    }
}
