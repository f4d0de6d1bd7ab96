/**
 * JSON without domain types: strict reading of the flat objects that clients and nodes send ({@link io.kvorum.json.JsonShape}), splitting
 * arrays and lines into items, writing objects to memory, and merging a typed update into its document. The hand-written code that works on
 * bytes is in {@code fast}.
 *
 * <p>Package rule: pure; imports {@code failure} only, and Jackson's streaming API.
 */
package io.kvorum.json;
