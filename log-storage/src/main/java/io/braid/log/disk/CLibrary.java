package io.braid.log.disk;

import java.util.Optional;
import java.util.function.Consumer;
import jnr.ffi.LibraryLoader;

/** Binds functions of the C library. Every caller needs a fallback in Java. Stateless. */
public final class CLibrary {
    private CLibrary() {}

    /**
     * Returns the binding, or empty if a function is missing, the platform is not 64-bit, or native code cannot be loaded.
     *
     * @param probe calls each function without effect, because jnr-ffi reports a missing function only when it is called
     */
    public static <T> Optional<T> bind(Class<T> functions, Consumer<T> probe) {
        try {
            if (jnr.ffi.Runtime.getSystemRuntime().addressSize() != Long.BYTES) {
                return Optional.empty();
            }
            T bound = LibraryLoader.create(functions).failImmediately().load("c");
            probe.accept(bound);
            return Optional.of(bound);
        } catch (RuntimeException | LinkageError e) {
            return Optional.empty();
        }
    }
}
