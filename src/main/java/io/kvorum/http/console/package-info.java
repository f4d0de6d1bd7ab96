/**
 * The files of the web console: its own from the resource folder {@code io/kvorum/console}, and its libraries from webjars. The
 * console runs in the browser and is a client of the public API, so these files hold no data and need no account.
 *
 * <h2>What the pages show</h2>
 *
 * <p>On the ring, colours show which node owns the next token clockwise. A node's share is its part of the ring, not of
 * all copies. The plots sum all responding members, for up to five minutes since you opened the page. Each item of a
 * batch counts as a read or write.
 *
 * <p>The tree of keys loads 100 entries at a time. Browsers cannot address the keys {@code .} and {@code ..}.
 *
 * <p>The console displays JSON, images, siblings, locks, text up to 100,000 characters, and the first 1,024 bytes of
 * binary values. <b>Download</b> saves the whole value.
 *
 * <p>Changes appear live or, in large directories, within 3 seconds. Hidden tabs send no requests.
 *
 * <p>Single-line JSON is indented for editing and saved with its original spacing. Multi-line JSON is saved as shown.
 * Saving without an edit stores the same bytes. Highlighting stops above 30,000 characters. The console asks before
 * discarding an unsaved edit.
 */
package io.kvorum.http.console;
