package example;

import io.kvorum.api.FencedLock;
import io.kvorum.api.JsonCodec;
import io.kvorum.api.Kvorum;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import tools.jackson.databind.ObjectMapper;

/** The first steps. Its argument names the nodes. */
public final class Hello {
    private Hello() {}

    public static void main(String[] args) {
        String nodes = args.length > 0 ? args[0] : "localhost:8080";
        try (Kvorum kv = Kvorum.connect(nodes)) {
            kv.put("hello", "world");
            kv.put("order:7", new Order("tea", 2), Duration.ofMinutes(5));
            Optional<Order> order = kv.get("order:7", Order.class);

            try (FencedLock lock = kv.lock("report")) {
                System.out.println(order.orElseThrow() + ", with fencing token " + lock.token());
            }
            kv.keys("order:").forEach(System.out::println);
        }
    }

    static Kvorum secured(Path certificates, Path token, ObjectMapper mapper) {
        return Kvorum.builder()
                .endpoints("https://kv1:8080", "https://kv2:8080", "https://kv3:8080")
                .authorities(certificates)
                .tokenFile(token)
                .timeout(Duration.ofSeconds(3))
                .json(JsonCodec.jackson(mapper))
                .build();
    }
}
