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
 * <h2>Connections and failover</h2>
 *
 * <p>A token supplier runs on its own thread and may block, which delays requests. If it throws, the previous token is
 * used. An invalid TLS file throws {@code IllegalArgumentException} when the client is created, and a failed handshake
 * is an {@code UnavailableException}. A probe on each new connection detects a rejected client certificate before any
 * write is sent.
 *
 * <p>An endpoint is restored once it answers {@code /health/live} as healthy. If only unresponsive endpoints remain,
 * the client probes before sending, so a write to a frozen node fails definitely. A mirror at a frozen or isolated node
 * turns stale, and its watch resumes on the next node.
 *
 * <p>Host names are resolved every second or two, and the last addresses are kept if DNS fails. Calls, watches and
 * leases follow a changed address within seconds, regardless of the DNS TTL. With {@code vertx.disableDnsResolver},
 * lower the JDK's {@code networkaddress.cache.ttl}.
 *
 * <p>A response generated by a proxy counts as an outage, never as a missing key. It ends no watch, mirror or
 * candidate, and a lock survives if one renewal gets through within its lease. Reads fail over. Writes without ids are
 * unknown after 2xx, 408, 499 or 5xx, and otherwise fail over. Only 413, 414 and 431 are treated as rejections. The
 * client sends key checksums, so a rewritten path cannot hit another key.
 *
 * <p>A call that finds all wait queues full is refused after up to a second, within the deadline. Callers who retry at
 * once thus cannot starve the accepted calls. Failover from a sick endpoint to a healthy one does not count against the
 * limit on retries.
 *
 * <h2>Batching</h2>
 *
 * <p>Concurrent calls to a node share cheaper batches of up to 64 calls and about 64 KiB. A lone call is sent
 * immediately; others wait up to 10 ms, or 50 ms at a saturated node, unless all connections are busy. Large values,
 * lists and long polls travel alone. While response times show that the network is the limit, calls leave sooner, on
 * up to half of the connections.
 *
 * <p>Each call keeps its own result, deadline and failover, but a batch shares one request id and log line. Without
 * ids, a node crash leaves more writes unknown. Overlapping calls can apply in any order, unless {@code connections} is
 * 1. A slow call delays the rest of its batch by about 5 ms, or longer on a busy node. Batching runs on one event loop,
 * but Vert.x futures still complete on the caller's context.
 *
 * <p>If a node or proxy rejects batches or cannot answer out of order, the client falls back to single requests. A
 * proxy's path rules cannot see batched keys. nginx needs {@code proxy_http_version 1.1} for batching.
 *
 * <h2>Routing by key</h2>
 *
 * <p>The client sends each key to one of its replicas, saving a hop. Plain writes to a key use the same replica while
 * it is up, so one clock orders them. That replica can change when the client first learns the key ranges, and after a
 * membership change. Conditional writes, adds and takes go to the key's first replica, where they cost least, unless
 * {@code connections} is 1.
 *
 * <p>Reads can use any nearby replica. If W + R &lt;= N, or a read sets its own {@code r}, it follows the key's plain
 * writes instead, to see the client's last one. Explicit batches try endpoints in the configured order. With or without
 * routing, a much slower endpoint is tried last.
 *
 * <p>With {@code routeByKey} or {@code discover}, each list and each watch of a prefix goes to a random nearby node,
 * and a watch or long poll of one key to one of its replicas. With neither, they prefer the first endpoint.
 *
 * <p>With discovery, a call divides its timeout among the three best endpoints and the configured ones. An open watch
 * stays at its node when members are found.
 *
 * <h2>Methods by task</h2>
 *
 * <ul>
 *   <li>JSON and bytes: put a {@code JsonObject}, {@code Buffer} or {@code Value.json(text)}; test with
 *       {@code isJson()}.
 *   <li>Expiry: {@code PutOptions.ttl}, {@code keepTtl()}, {@code expire(key, ttl)}; a result's {@code expires()}.
 *   <li>Conditions: {@code putIfAbsent}, {@code replace}, {@code remove}; {@code PutOptions.ifAbsent()},
 *       {@code ifMatch}, {@code DeleteOptions.ifMatch}; {@code PutResult.etag()}.
 *   <li>Counters: {@code add} with {@code AddOptions}; {@code take}; {@code BatchRequest.add} and
 *       {@code BatchRequest.take}.
 *   <li>Special reads: {@code GetOptions.linearizable()}, {@code waitForValue}, {@code waitForChange} (with
 *       {@code "*"}, until there is no value); {@code isAwaited(result)} is false on timeout.
 *   <li>Batches: {@code batch} maps each {@code BatchRequest} to a {@code BatchOutcome}: {@code got()}, {@code put()},
 *       {@code deleted()} or {@code failure()}.
 *   <li>Lists: {@code count}; {@code list(ListOptions)} returns a {@code KeyPage}; {@code stream} returns a
 *       {@code KeyStream}, which is a {@code ReadStream}.
 *   <li>Directories: {@code ListOptions.delimiter}; {@code entries()}, {@code prefixes()},
 *       {@code entriesAndPrefixes()}, {@code KeyEntry.isPrefix()}.
 * </ul>
 *
 * <p>For a missing key, {@code GetResult.found()} is false and {@code etag()} is null; using that null as a condition
 * throws {@code IllegalArgumentException}. {@code value()}, {@code text()} and {@code json()} throw if the key is
 * missing or {@code conflicting()}; in the latter case, merge its {@code siblings()} and write with its
 * {@code context()}.
 *
 * <p>Batch outcomes come in request order. Batches are sent in chunks of a few hundred, each with its own deadline; if
 * no node answers one, the rest fail unsent. {@code KeyPage.partial()} means that permissions may have hidden keys.
 *
 * <p>A client runs its updates of one key one after another, so that they do not conflict. A slow function delays the
 * others but cannot block them, so it may call the client. An update fails as unavailable if it is still queued at the
 * timeout, or 10,000 are already waiting.
 *
 * <p>A client that updates a key continuously pauses about every 200 ms, so that other clients get to write. The pause
 * is about 50 ms, or up to a second after conflicts. An update that takes longer than such a pause can still time out
 * beside a busy client; use a lock there.
 *
 * <p>{@code WatchOptions} also has {@code ofKey}, {@code state}, {@code since}, and a {@code timeout} for finding a
 * node, unlimited by default. Temporary failures arrive as {@code STALE}, and the stream resumes by itself. Permanent
 * ones, such as a missing permission or {@code prefix_too_large}, go to the exception handler and end it. A paused
 * stream later skips to each key's newest state. Closing the stream, client or verticle ends the watch.
 *
 * <p>{@code client.mirror(prefix)} returns a thread-safe {@code KvMirror}. Wait for {@code ready()}, then read with
 * {@code get}, {@code text} or {@code asMap()}. Keys include the prefix, missing ones give null, and the entries stay
 * readable after {@code close()}. {@code onChange} receives the entry before and after each change once the mirror is
 * complete, and {@code onStatus} each change of state. {@code status()} is {@code LOADING}, {@code CURRENT},
 * {@code STALE} or {@code ENDED}, with {@code syncedAt} and a {@code reason}. Listeners that lag by over 15 seconds
 * make it stale.
 *
 * <h2>Values and watches on the event bus</h2>
 *
 * <p>{@code value} is any JSON value, or a {@code Buffer}. Documents return as objects without their formatting, using
 * {@code BigDecimal} where a {@code double} would round. A number whose exponent exceeds 32 bits becomes a
 * {@code Number} that preserves its text.
 *
 * <p>With the header {@code fail: true}, the {@code failureCode()} of the {@code ReplyException} is the HTTP status,
 * and its message starts with the code.
 *
 * <table>
 * <caption>Values and watches on the event bus</caption>
 * <tr><th>Address</th><th>Message</th><th>Reply</th></tr>
 * <tr><td>{@code .kv.watch}</td>
 *     <td>{@code prefix} or {@code key}, and any of {@code state}, {@code values}, {@code since}</td>
 *     <td>{@code {"follower":"…"}}</td></tr>
 * <tr><td>{@code .kv.watch.next}</td>
 *     <td>that reply</td>
 *     <td>{@code {"events":[{"event":"put","key":"app/colour",…},{"event":"synced","id":"…"}],"last":false}}</td></tr>
 * <tr><td>{@code .kv.watch.close}</td><td>that reply</td><td>{@code {}}</td></tr>
 * </table>
 *
 * <p>Send one {@code next} at a time, at least every 60 seconds; it replies within about 5. If it fails, or returns
 * {@code "last":true} without an {@code error} event, watch again with the last {@code id} as {@code since}.
 *
 * <p>A {@code get} with {@code wait} always replies like a plain {@code get}, so compare the {@code etag}. Set the send
 * timeout, 30 seconds by default, above the wait.
 *
 * <p>Package rule: Vert.x; imports {@code failure}, {@code version}, {@code port} with its clock from {@code runtime}, the
 * addresses in {@code bus}, the fields of {@code request}, the key ranges of {@code ring} and the backoff of {@code cluster}; nothing of the server.
 */
package io.kvorum.client;
