package io.kvorum.cli.format;

import java.util.Locale;

/** The input formats of {@code import}, as {@code --format} names them. */
public enum FileFormat {
    /** Objects with the members {@code key} and {@code value}, one after the other or in an array. */
    RECORDS,
    /** One object, whose members are the keys. */
    OBJECT,
    /** What {@code kvorum list --values -o json} prints. */
    LIST,
    CSV,
    /** What {@code etcdctl get -w json} prints. */
    ETCD,
    /** What {@code consul kv export} prints. */
    CONSUL;

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
