package example;

import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.ser.std.ToStringSerializer;
import io.vertx.core.Vertx;
import io.vertx.core.json.jackson.DatabindCodec;

/** Runs the shop as a larger service would: with its own JSON settings, a {@link PrintingTracer}, and half of the heap in use. */
public final class DemandingHost {
    static final byte[] CACHE = new byte[Math.toIntExact(Runtime.getRuntime().maxMemory() / 2)];

    private DemandingHost() {}

    public static void main(String[] arguments) {
        System.out.println(Vertx.class.getProtectionDomain().getCodeSource().getLocation());
        DatabindCodec.mapper()
                .enable(SerializationFeature.INDENT_OUTPUT)
                .registerModule(new SimpleModule().addSerializer(Long.class, ToStringSerializer.instance));
        Shop.main(arguments);
    }
}
