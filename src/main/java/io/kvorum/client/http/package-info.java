/**
 * Internal: encodes calls as HTTP requests and decides whether a retry is safe, but sends nothing. Start at
 * {@code HttpCall} and {@code Payload}.
 */
package io.kvorum.client.http;
