/** The commands that read, write, list and delete keys. */
package io.kvorum.cli.keys;
