/**
 * The Vert.x client. {@link io.kvorum.client.KvClient} reads and writes keys, over HTTP or over the event bus of the
 * same Vert.x instance. {@link io.kvorum.client.RawClient} calls the other routes. Results are immutable records. The
 * exception type tells whether a request was definitely not applied ({@link io.kvorum.client.UnavailableException},
 * {@link io.kvorum.client.RejectedException}, {@link io.kvorum.client.ConflictException}) or may have been
 * ({@link io.kvorum.client.UnknownOutcomeException}).
 *
 * <p>The subpackages are internal, and may change in any release.
 *
 * <h2>The event bus messages</h2>
 *
 * <p>A node started inside a Vert.x application listens on {@code kvorum.<nodeId>.kv.get}, {@code .put}, {@code .delete}, {@code .list},
 * and {@code .patch}, which changes a key's expiry or adds to its number. Any verticle can use them without these
 * classes: requests and replies are
 * {@code JsonObject}s.
 *
 * <table>
 * <caption>Request body</caption>
 * <tr><th>Field</th><th>Operations</th><th>Meaning</th></tr>
 * <tr><td>{@code key}</td><td>get, put, delete, patch, watch</td><td>the key, not percent-encoded;
 * required except for a watch</td></tr>
 * <tr><td>{@code value} or {@code valueBase64}</td><td>put</td><td>text, a {@code Buffer} or any other JSON, or bytes in
 * base64; one is required</td></tr>
 * <tr><td>{@code contentType}</td><td>put</td><td>stored with text or bytes</td></tr>
 * <tr><td>{@code context}</td><td>put, delete</td><td>the context of an earlier response, which identifies the versions
 * to replace</td></tr>
 * <tr><td>{@code ifMatch}</td><td>put, delete, patch</td><td>writes only if the value has this {@code etag}</td></tr>
 * <tr><td>{@code ifNoneMatch}</td><td>get, put, delete, patch</td><td>{@code *} writes only if the key has no value; a get
 * with {@code wait} waits until the key has no such value</td></tr>
 * <tr><td>{@code ttl}</td><td>put, patch</td><td>the time to live: {@code 90s}, {@code 10m}, {@code 24h}, or a number
 * of seconds; {@code keep} keeps the current expiry</td></tr>
 * <tr><td>{@code expires}</td><td>put, patch</td><td>when the value expires, instead of {@code ttl}</td></tr>
 * <tr><td>{@code add}</td><td>patch</td><td>the amount to add to the key's number; the reply has the sum as {@code value}</td></tr>
 * <tr><td>{@code min}</td><td>patch</td><td>the lowest sum of an add</td></tr>
 * <tr><td>{@code max}</td><td>patch</td><td>the highest sum of an add</td></tr>
 * <tr><td>{@code take}</td><td>delete</td><td>true to return the deleted value; fails with {@code not_found} if there
 * is none</td></tr>
 * <tr><td>{@code id}</td><td>put, delete, patch</td><td>makes the write safe to repeat: a time in milliseconds, a dash and a random name</td></tr>
 * <tr><td>{@code done}</td><td>put, delete, patch</td><td>the sender's writes to this key with ids up to this time have ended</td></tr>
 * <tr><td>{@code first}</td><td>put, delete, patch</td><td>true if no other attempt with this id has been sent</td></tr>
 * <tr><td>{@code window}</td><td>put, delete, patch</td><td>the timestamps that this attempt of a plain write may take</td></tr>
 * <tr><td>{@code w}</td><td>put, delete, patch</td><td>acks to wait for: a number, {@code one}, {@code quorum} or
 * {@code all}</td></tr>
 * <tr><td>{@code r}</td><td>get, list</td><td>replicas to ask, likewise; for a get also {@code linearizable}</td></tr>
 * <tr><td>{@code timeoutMs}</td><td>all but watch</td><td>the node's deadline in milliseconds; its own default when absent</td></tr>
 * <tr><td>{@code returnBody}</td><td>put, patch</td><td>true to return the stored value</td></tr>
 * <tr><td>{@code wait}</td><td>get</td><td>how long to wait for a change: {@code 30s}, or a number of seconds</td></tr>
 * <tr><td>{@code state}</td><td>watch</td><td>true to start with all existing keys</td></tr>
 * <tr><td>{@code since}</td><td>watch</td><td>the {@code id} of the event after which to resume</td></tr>
 * <tr><td>{@code prefix}</td><td>list, watch</td><td>the prefix of the keys</td></tr>
 * <tr><td>{@code delimiter}</td><td>list</td><td>lists a directory: the reply has {@code prefixes} as well as
 * {@code keys}</td></tr>
 * <tr><td>{@code from}</td><td>list</td><td>only this key and those behind it</td></tr>
 * <tr><td>{@code after}</td><td>list</td><td>only keys after this one: the {@code next} of the previous page</td></tr>
 * <tr><td>{@code limit}</td><td>list</td><td>the maximum number of keys in the page</td></tr>
 * <tr><td>{@code values}</td><td>list, watch</td><td>true to include values</td></tr>
 * <tr><td>{@code count}</td><td>list</td><td>true to return only the number of keys</td></tr>
 * <tr><td>{@code partial}</td><td>list</td><td>true to reply with {@code "incomplete":true} rather than fail when too
 * few replicas of some keys respond</td></tr>
 * </table>
 *
 * <p>The reply has the shape of the HTTP response: {@code {"key","value" | "valueBase64",["contentType"],
 * ["expires"],"clock","timestamp","context","replicas"}} for a value, {@code {"key","siblings":[...],"clock","context","replicas"}}
 * for several, {@code {"key","found":false,["context"]}} for none (with the context of a delete that is remembered), and
 * {@code {"key","clock","timestamp","context","replicas"}} for a write. A reply that reads or writes one value also
 * has its {@code etag}. The reply to a list is
 * {@code {"keys":[{"key","timestamp","bytes",["contentType"],["value" | "valueBase64"]},…],["next"]}}, or
 * {@code {"count"}}. A failure is a normal reply
 * {@code {"error":{...}}} that holds the same problem document as over HTTP: {@code code}, {@code status},
 * {@code detail}, {@code outcome} and so on. A message with the header {@code fail: true} gets a failed future
 * instead.
 * {@code NO_HANDLERS} means that no such node runs here and nothing was
 * applied; {@code TIMEOUT} of a put or delete means that its outcome is unknown.
 *
 * <p>{@code kvorum.<nodeId>.kv.batch} takes many of these messages at once, {@code {"items":[...]}}, each with its operation in
 * {@code op} ({@code put} when there is none). The reply {@code {"answers":[...]}} has the HTTP response
 * to each item, in order, with its {@code status}.
 *
 * <p>{@code kvorum.<nodeId>.kv.watch} replies {@code {"follower"}}. Send that reply to {@code .watch.next} to
 * receive {@code {"events":[...],"last"}}, or to {@code .watch.close} to end the watch.
 *
 * <p>Package rule: Vert.x; imports {@code failure}, {@code version}, {@code port} with its clock from {@code runtime}, the
 * addresses in {@code bus}, the fields of {@code request}, the key ranges of {@code ring} and the backoff of {@code cluster}; nothing of the server.
 */
package io.kvorum.client;
