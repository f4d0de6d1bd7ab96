/** What commands share: options, the connection to a cluster, files, and the reporting of failures. */
package io.kvorum.cli.command;
