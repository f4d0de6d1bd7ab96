package io.kvorum.cli.windows;

import com.sun.jna.Function;
import com.sun.jna.NativeLibrary;
import com.sun.jna.Pointer;
import com.sun.jna.WString;
import com.sun.jna.ptr.IntByReference;
import io.kvorum.runtime.OperatingSystem;
import java.io.IOException;
import java.util.Optional;

/** The Unicode functions of Windows. Java uses their counterparts for code pages, which lose most characters. */
public final class Kernel32 {
    /** Standard output and standard error follow as -11 and -12. */
    private static final int STD_INPUT_HANDLE = -10;

    private static final Optional<Kernel32> INSTANCE = OperatingSystem.isWindows() ? load() : Optional.empty();

    private final NativeLibrary library = NativeLibrary.getInstance("kernel32");

    private Kernel32() {}

    /** Empty on other systems, and if JNA cannot unpack or load its native code. */
    public static Optional<Kernel32> get() {
        return INSTANCE;
    }

    private static Optional<Kernel32> load() {
        try {
            return Optional.of(new Kernel32());
        } catch (LinkageError unavailable) {
            return Optional.empty();
        }
    }

    /** The command line of this process, including {@code java} and its options. */
    public String commandLine() {
        return function("GetCommandLineW").invokeString(new Object[0], true);
    }

    /** Whether the standard stream with this Unix descriptor is a console. */
    public boolean isConsole(int descriptor) {
        return function("GetConsoleMode").invokeInt(new Object[] {handle(descriptor), new IntByReference()}) != 0;
    }

    void writeConsole(int descriptor, String text) throws IOException {
        IntByReference written = new IntByReference();
        for (String rest = text; !rest.isEmpty(); rest = rest.substring(written.getValue())) {
            Object[] arguments = {handle(descriptor), new WString(rest), rest.length(), written, null};
            if (function("WriteConsoleW").invokeInt(arguments) == 0 || written.getValue() == 0) {
                throw new IOException("the console accepts no more text");
            }
        }
    }

    private Pointer handle(int descriptor) {
        return function("GetStdHandle").invokePointer(new Object[] {STD_INPUT_HANDLE - descriptor});
    }

    private Function function(String name) {
        return library.getFunction(name, Function.ALT_CONVENTION);
    }
}
