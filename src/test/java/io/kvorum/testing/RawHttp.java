package io.kvorum.testing;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.vertx.core.json.JsonObject;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import javax.net.SocketFactory;

/**
 * An HTTP/1.1 client on a plain socket. It sends bytes verbatim, so tests can make requests that a real client would normalize or
 * reject. Headers are passed as alternating names and values.
 */
public final class RawHttp implements AutoCloseable {
    private static final int TIMEOUT_MILLIS = 20_000;

    private final Socket socket;
    private final InputStream in;

    public RawHttp(int port) {
        this(port, SocketFactory.getDefault(), null);
    }

    /** @param localAddress the loopback address to connect from, or null for any */
    public RawHttp(int port, SocketFactory sockets, String localAddress) {
        try {
            socket = sockets.createSocket(
                    InetAddress.getLoopbackAddress(),
                    port,
                    localAddress == null ? null : InetAddress.getByName(localAddress),
                    0);
            socket.setSoTimeout(TIMEOUT_MILLIS);
            socket.setTcpNoDelay(true);
            in = new java.io.BufferedInputStream(socket.getInputStream());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * An HTTP response. Header names are in lower case.
     *
     * @param isComplete false if a chunked body was truncated, or if only the head was read
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    public record Response(int status, Map<String, String> headers, byte[] body, boolean isComplete) {
        public String text() {
            return new String(body, UTF_8);
        }

        public JsonObject json() {
            return new JsonObject(text());
        }

        public String header(String name) {
            return headers.get(name.toLowerCase(Locale.ROOT));
        }
    }

    /** Sends one request on a new connection, and reads the response. The target is not encoded or normalized. */
    public static Response send(int port, String method, String target, byte[] body, String... headers) {
        try (RawHttp http = new RawHttp(port)) {
            http.write(request(method, target, body, headers));
            return http.read(method.equals("HEAD"));
        }
    }

    /** Encodes a request. Adds Content-Length if there is a body and the headers specify no framing. */
    public static byte[] request(String method, String target, byte[] body, String... headers) {
        StringBuilder head = new StringBuilder(method + " " + target + " HTTP/1.1\r\nHost: localhost\r\n");
        boolean hasLength = false;
        for (int i = 0; i < headers.length; i += 2) {
            head.append(headers[i]).append(": ").append(headers[i + 1]).append("\r\n");
            hasLength |=
                    headers[i].equalsIgnoreCase("Content-Length") || headers[i].equalsIgnoreCase("Transfer-Encoding");
        }
        if (body != null && !hasLength) {
            head.append("Content-Length: ").append(body.length).append("\r\n");
        }
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        out.writeBytes(head.append("\r\n").toString().getBytes(ISO_8859_1));
        if (body != null) {
            out.writeBytes(body);
        }
        return out.toByteArray();
    }

    public void write(String text) {
        write(text.getBytes(ISO_8859_1));
    }

    public void write(byte[] bytes) {
        try {
            socket.getOutputStream().write(bytes);
            socket.getOutputStream().flush();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public Response read() {
        return read(false);
    }

    /**
     * Reads the next response.
     *
     * @param headOnly true if the response has no body despite its Content-Length, as after a HEAD request
     */
    public Response read(boolean headOnly) {
        Response responseHead = readHead();
        if (headOnly) {
            return responseHead;
        }
        boolean chunked = "chunked".equals(responseHead.header("Transfer-Encoding"));
        return chunked
                ? readChunks(responseHead)
                : new Response(responseHead.status(), responseHead.headers(), readFixedLengthBody(responseHead), true);
    }

    /** Reads the status line and headers of the next response, and leaves its body unread. */
    public Response readHead() {
        try {
            String status = readLine();
            Map<String, String> headers = new TreeMap<>();
            for (String line = readLine(); !line.isEmpty(); line = readLine()) {
                int colon = line.indexOf(':');
                headers.put(
                        line.substring(0, colon).toLowerCase(Locale.ROOT),
                        line.substring(colon + 1).strip());
            }
            return new Response(Integer.parseInt(status.split(" ", -1)[1]), headers, new byte[0], false);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private byte[] readFixedLengthBody(Response responseHead) {
        try {
            return in.readNBytes(Integer.parseInt(responseHead.headers().getOrDefault("content-length", "0")));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private Response readChunks(Response responseHead) {
        ByteArrayOutputStream body = new ByteArrayOutputStream();
        try {
            for (byte[] chunk = readChunk(); chunk.length > 0; chunk = readChunk()) {
                body.writeBytes(chunk);
            }
            return new Response(responseHead.status(), responseHead.headers(), body.toByteArray(), true);
        } catch (UncheckedIOException truncated) {
            return new Response(responseHead.status(), responseHead.headers(), body.toByteArray(), false);
        }
    }

    /** Reads the next chunk of a chunked body. The final chunk is empty. */
    public byte[] readChunk() {
        try {
            byte[] chunk = in.readNBytes(Integer.parseInt(readLine(), 16));
            readLine();
            return chunk;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private String readLine() throws IOException {
        ByteArrayOutputStream line = new ByteArrayOutputStream();
        for (int b = in.read(); b != '\n'; b = in.read()) {
            if (b < 0) {
                throw new IOException("The server closed the connection after \"" + line.toString(ISO_8859_1) + "\"");
            }
            if (b != '\r') {
                line.write(b);
            }
        }
        return line.toString(ISO_8859_1);
    }

    /** Whether the server closed the connection. */
    public boolean isClosedByServer() {
        try {
            return in.read() < 0;
        } catch (IOException e) {
            return true;
        }
    }

    @Override
    public void close() {
        try {
            socket.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
