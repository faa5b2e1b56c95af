package io.braid.cli.node;

import io.braid.cli.console.ExitCode;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Handles SIGTERM, SIGINT and SIGHUP. A shutdown hook is not enough: it cannot set the exit code to 0, and it runs
 * concurrently with the main thread. {@code sun.misc.Signal} is supported (module jdk.unsupported), but referring to it
 * causes a warning that the build treats as an error, so it is accessed by reflection. On a JVM without it, signals
 * keep their default behavior.
 */
final class StopSignals {

    private StopSignals() {}

    /** Calls {@code onStop} on a JVM thread at the first signal. A second signal halts the process immediately. */
    static void onStop(Runnable onStop) {
        AtomicBoolean stopping = new AtomicBoolean();
        for (String signal : new String[] {"TERM", "INT", "HUP"}) {
            handle(signal, () -> {
                if (stopping.compareAndSet(false, true)) {
                    onStop.run();
                } else {
                    Runtime.getRuntime().halt(ExitCode.FAILED);
                }
            });
        }
    }

    private static void handle(String name, Runnable action) {
        try {
            Class<?> signalType = Class.forName("sun.misc.Signal");
            Class<?> handlerType = Class.forName("sun.misc.SignalHandler");
            Object handler = Proxy.newProxyInstance(
                    StopSignals.class.getClassLoader(), new Class<?>[] {handlerType}, (proxy, method, arguments) -> {
                        if (method.getName().equals("handle")) {
                            action.run();
                        }
                        return null;
                    });
            Object signal = signalType.getConstructor(String.class).newInstance(name);
            signalType.getMethod("handle", signalType, handlerType).invoke(null, signal, handler);
        } catch (ReflectiveOperationException | IllegalArgumentException e) {
            if (!(e instanceof InvocationTargetException) && !(e instanceof ClassNotFoundException)) {
                throw new IllegalStateException("cannot handle signal " + name, e);
            }
        }
    }
}
