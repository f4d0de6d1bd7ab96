/** Child processes and signals. */
package io.kvorum.cli.process;
