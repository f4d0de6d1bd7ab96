/**
 * JSON and its bytes, whatever they tell of: flat objects that others send, read strictly ({@link
 * io.kvorum.json.JsonShape}), objects written to memory, strict UTF-8, and the checksum that closes a line.
 *
 * <p>Package rule: pure; imports {@code failure} only, and Jackson's streaming API.
 */
package io.kvorum.json;
