package io.kvorum.json;

import java.io.IOException;

/** Decodes JSON as one of the application's types, and encodes it again. The result shows what that type knows of a document. */
@FunctionalInterface
public interface RoundTrip {
    String apply(String json) throws IOException;
}
