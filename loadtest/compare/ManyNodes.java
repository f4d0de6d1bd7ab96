import io.kvorum.cli.Main;
import java.util.Arrays;

/** Runs several {@code kvorum server} commands in one JVM. The argument {@code --and} separates them. */
public final class ManyNodes {
    private ManyNodes() {}

    public static void main(String[] args) {
        int from = 0;
        for (int i = 0; i <= args.length; i++) {
            if (i == args.length || args[i].equals("--and")) {
                String[] command = Arrays.copyOfRange(args, from, i);
                new Thread(() -> Main.main(command)).start();
                from = i + 1;
            }
        }
    }
}
