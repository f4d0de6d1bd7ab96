package io.kvorum.cli.transfer;

import java.nio.charset.Charset;

/**
 * What the user has said of a file, where its content leaves a choice.
 *
 * @param encoding null to find out
 * @param format null to find out
 * @param partial whether a file is taken which says that it holds only a part of the keys
 * @param emptyValues whether etcd output without any value means empty values
 */
public record ImportOptions(
        Charset encoding, FileFormat format, CsvOptions csv, boolean partial, boolean emptyValues) {}
