package io.kvorum.cli.format;

import java.nio.charset.Charset;

/**
 * The user's options for an import, for cases where the file's content is ambiguous.
 *
 * @param encoding null to detect it
 * @param format null to detect it
 * @param partial whether to accept a file that is marked as incomplete
 * @param emptyValues whether etcd output without any value means empty values
 * @param leases null if the user has not chosen
 */
public record ImportOptions(
        Charset encoding, FileFormat format, CsvOptions csv, boolean partial, boolean emptyValues, EtcdLeases leases) {}
