/**
 * Client requests and responses, independent of the transport. {@code RequestFields} defines the fields,
 * {@code RequestRules} validates them, and {@code AnswerJson} and {@code ProblemJson} encode responses.
 *
 * <p>Package rule: pure logic; configured limits are passed in as values.
 */
package io.kvorum.request;
