/**
 * JMH microbenchmarks for the stages of a request. They are compiled with the tests, and run manually.
 *
 * @see <a href="../../../../README.md#microbenchmarks">src/test/README.md</a>
 */
package io.kvorum.bench;
