package io.kvorum.testing;

import static io.kvorum.testing.Futures.await;

import io.netty.util.NetUtil;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.datagram.DatagramSocket;
import io.vertx.core.dns.AddressResolverOptions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;

/** A DNS server on loopback, with a Vert.x instance that resolves names through it. Records have a TTL of ten minutes, like Docker's. */
public final class FakeNameServer implements AutoCloseable {
    private static final int HEADER_BYTES = 12;
    private static final int TYPE_A = 1;

    /** The A records: IPv4 addresses by host name. */
    private final Map<String, String> records = new ConcurrentHashMap<>();

    private final Vertx serverVertx = Vertx.vertx(new VertxOptions().setEventLoopPoolSize(1));
    private final Vertx clientVertx;

    public FakeNameServer() {
        DatagramSocket socket = serverVertx.createDatagramSocket();
        socket.handler(query -> socket.send(
                responseTo(query.data()), query.sender().port(), query.sender().host()));
        int port = await(socket.listen(0, "127.0.0.1")).localAddress().port();
        clientVertx = Vertx.vertx(new VertxOptions()
                .setAddressResolverOptions(new AddressResolverOptions()
                        .addServer("127.0.0.1:" + port)
                        .setSearchDomains(List.of())));
    }

    /** Returns the Vert.x instance that uses this server. */
    public Vertx vertx() {
        return clientVertx;
    }

    public void set(String name, String address) {
        records.put(name, address);
    }

    /** Builds the response to a query, in the format of RFC 1035, section 4.1. */
    private Buffer responseTo(Buffer query) {
        List<String> labels = new ArrayList<>();
        int offset = HEADER_BYTES;
        for (; query.getByte(offset) > 0; offset += query.getByte(offset) + 1) {
            labels.add(query.getString(offset + 1, offset + 1 + query.getByte(offset)));
        }
        String address = query.getShort(offset + 1) == TYPE_A ? records.get(String.join(".", labels)) : null;
        Buffer response = Buffer.buffer(query.getBytes(0, offset + 5))
                .setUnsignedShort(2, 0x8180)
                .setInt(8, 0);
        if (address != null) {
            IntStream.of(0xC000 + HEADER_BYTES, TYPE_A, 1, 0, 600, 4).forEach(response::appendUnsignedShort);
            response.setUnsignedShort(6, 1).appendBytes(NetUtil.createByteArrayFromIpAddressString(address));
        }
        return response;
    }

    @Override
    public void close() {
        await(clientVertx.close());
        await(serverVertx.close());
    }
}
