package io.kvorum.request;

/**
 * The scope of a listing with a delimiter: the keys directly in a directory, and one prefix for each subdirectory. A subdirectory's keys
 * are contiguous in key order, and its prefix sorts at their start.
 *
 * @param prefix the prefix as the client gave it; delimiters inside it are ignored
 * @param delimiter not empty
 */
public record Directory(String prefix, String delimiter) {
    /** The directory that a list with these options shows; null when they have no delimiter. */
    public static Directory of(RequestOptions options) {
        String delimiter = options.get(RequestFields.DELIMITER);
        return delimiter == null ? null : new Directory(ListRequest.prefix(options), delimiter);
    }

    /** The key up to and including the first delimiter after the prefix; null if it has none, or is outside the directory. */
    public String subdirectoryOf(String key) {
        int at = key.startsWith(prefix) ? key.indexOf(delimiter, prefix.length()) : -1;
        return at < 0 ? null : key.substring(0, at + delimiter.length());
    }
}
