package io.kvorum.cli.format;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import io.kvorum.cli.entry.Item;
import io.kvorum.cli.entry.Items;
import io.kvorum.cli.entry.RawJson;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;

/** Reads JSON that does not have one key per line. It is parsed as a single stream, so nothing after a syntax error can be read. */
abstract class TreeItems implements Items {
    private static final String LOST = ". The rest of the file was not read";

    final JsonParser parser;
    private boolean ended;

    TreeItems(InputStream in) throws IOException {
        this.parser = RawJson.FACTORY.createParser(new InputStreamReader(in, StandardCharsets.UTF_8));
    }

    /** Parses the next item; returns null at the end. */
    abstract Item read() throws IOException;

    @Override
    public final Item next() throws IOException {
        try {
            return ended ? null : read();
        } catch (JsonProcessingException e) {
            return lost(RawJson.broken(e).getMessage());
        }
    }

    /** Refuses the rest of the file. */
    final Item lost(String reason) {
        ended = true;
        return new Item.Refused(parser.currentLocation().getLineNr(), reason + LOST);
    }

    /** The line on which the parser's current token starts. */
    final long line() {
        return parser.currentTokenLocation().getLineNr();
    }

    @Override
    public final void close() throws IOException {
        parser.close();
    }
}
