/**
 * What a client may ask of a key, and what it is answered, whichever way it came: over HTTP, over the event bus, or by way
 * of another node. {@link io.kvorum.request.RequestFields} is the table of what a request may say, {@link
 * io.kvorum.request.RequestRules} checks it, {@link io.kvorum.request.AnswerJson} and {@link
 * io.kvorum.request.ProblemJson} write what comes back.
 *
 * <p>Package rule: pure; takes the limits of the configuration as values.
 */
package io.kvorum.request;
