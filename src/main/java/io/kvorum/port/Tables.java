package io.kvorum.port;

import java.io.IOException;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * The {@link Table}s of a data directory, numbered from 1. There is more than one only while a start copies records. Calls block.
 * Whoever made this object closes the tables.
 */
public interface Tables {

    /** Of a directory that cannot have any. */
    Tables NONE = new Tables() {
        @Override
        public List<Long> list() {
            return List.of();
        }

        @Override
        public Table create(long number) throws IOException {
            throw missing(number);
        }

        @Override
        public Table open(long number) throws IOException {
            throw missing(number);
        }

        @Override
        public void delete(long number) throws IOException {
            throw missing(number);
        }

        @Override
        public void setAside(long number, String ending) throws IOException {
            throw missing(number);
        }

        @Override
        public List<TableFile> files(long number) {
            return List.of();
        }

        @Override
        public TableUsage usage() {
            return TableUsage.NONE;
        }

        private IOException missing(long number) {
            return new IOException("Cannot access the RocksDB directory " + name(number)
                    + ", because storage was opened without support for the disk engine");
        }
    };

    /** The table's name in the data directory. */
    static String name(long number) {
        return "table-" + number;
    }

    /** The numbers of the tables among these names, ascending. */
    static List<Long> numbers(Stream<String> names) {
        return names.filter(name -> name.matches("table-[1-9][0-9]{0,17}"))
                .map(name -> Long.valueOf(name.substring(name.indexOf('-') + 1)))
                .sorted()
                .toList();
    }

    /** The numbers of all tables, ascending. */
    List<Long> list() throws IOException;

    /** Makes an empty table under an unused number. The name is durable after {@link Disk#syncDirectory}. */
    Table create(long number) throws IOException;

    /**
     * Opens a table that is not open. That needs no room, and no file changes before the first write.
     *
     * @throws DamagedTableException also when it is missing
     */
    Table open(long number) throws IOException;

    /** Closes and deletes a table. A crash may leave any part of it. */
    void delete(long number) throws IOException;

    /** Closes a table and keeps its files under a name with this ending, which {@link #list} ignores. */
    void setAside(long number, String ending) throws IOException;

    /** The files with the rows of a table, for the salvage of one that cannot be read as a whole. */
    List<TableFile> files(long number) throws IOException;

    /** Of the newest open table. Callable from any thread. */
    TableUsage usage() throws IOException;

    /** One file of a table. Other files may have replaced or removed its rows. */
    @FunctionalInterface
    interface TableFile {

        /**
         * Shows the rows that can be read, in any order.
         *
         * @throws DamagedTableException after that, when there are others
         */
        void read(Consumer<Table.Row> rows) throws IOException;
    }
}
