package io.braid.junit;

import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles.Lookup;
import java.lang.invoke.MethodType;
import java.lang.reflect.Field;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Opens the JDK packages that Chronicle Queue and Agrona need, so that a test's JVM needs no {@code --add-opens}
 * options. The packages are opened only to the node's class loader, and stay closed to the code under test.
 */
final class JdkPackages {
    private static final List<String> PACKAGES =
            List.of("java.lang.reflect", "sun.nio.ch", "java.nio", "jdk.internal.ref", "jdk.internal.misc");

    private JdkPackages() {}

    /** @throws IllegalStateException with the required JVM options, if this JVM does not allow the change */
    static void openTo(Module node) {
        Module base = Object.class.getModule();
        List<String> closed =
                PACKAGES.stream().filter(name -> !base.isOpen(name, node)).toList();
        if (closed.isEmpty()) {
            return;
        }
        try {
            MethodHandle addOpens = trustedLookup()
                    .findVirtual(
                            Module.class,
                            "implAddOpens",
                            MethodType.methodType(void.class, String.class, Module.class));
            for (String name : closed) {
                addOpens.invoke(base, name, node);
            }
        } catch (Throwable e) {
            throw new IllegalStateException(
                    "cannot open the JDK packages that Braid needs; start the test JVM with "
                            + closed.stream()
                                    .map(name -> "--add-opens=java.base/" + name + "=ALL-UNNAMED")
                                    .collect(Collectors.joining(" ")),
                    e);
        }
    }

    /** Reads the JDK's unrestricted lookup. Unsafe is called by reflection, because javac warns about direct use. */
    private static Lookup trustedLookup() throws ReflectiveOperationException {
        Class<?> type = Class.forName("sun.misc.Unsafe");
        Field instance = type.getDeclaredField("theUnsafe");
        instance.setAccessible(true);
        Object unsafe = instance.get(null);
        Field lookup = Lookup.class.getDeclaredField("IMPL_LOOKUP");
        Object base = type.getMethod("staticFieldBase", Field.class).invoke(unsafe, lookup);
        Object offset = type.getMethod("staticFieldOffset", Field.class).invoke(unsafe, lookup);
        return (Lookup) type.getMethod("getObject", Object.class, long.class).invoke(unsafe, base, offset);
    }
}
