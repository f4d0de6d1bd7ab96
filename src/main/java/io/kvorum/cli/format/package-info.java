/**
 * The file formats that {@code import} reads. {@code Formats} detects the format, and opens its reader.
 */
package io.kvorum.cli.format;
