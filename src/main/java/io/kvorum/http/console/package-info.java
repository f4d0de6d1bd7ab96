/**
 * The web console's static files, from the resource folder {@code io/kvorum/console} and from webjars. Start at
 * {@code ConsoleFiles}. The console is a browser client of the public API, so these files hold no data and need no
 * account.
 *
 * @see <a href="../../../../../../docs/operate/console.md">src/docs/operate/console.md</a>
 */
package io.kvorum.http.console;
