package io.braid.cli;

import io.braid.cli.console.Console;
import io.braid.cli.console.ExitCode;
import io.braid.cli.node.BraidNodeLauncher;
import io.braid.cli.node.ResidentMemory;
import java.io.IOException;
import java.util.Locale;
import org.apache.kafka.common.utils.Utils;

/** The entry point of the {@code braid} command. */
public final class Main {

    private Main() {}

    /** Runs one command line and exits with its exit code. */
    public static void main(String[] arguments) {
        // Some libraries use the default locale for file names. jffi, for example, finds no native code with Arabic
        // digits.
        Locale.setDefault(Locale.US);
        boolean client = arguments.length > 0 && !arguments[0].equals("start");
        if (client && System.getProperty("braid.log.kafka") == null) {
            // The command reports client errors itself, in one line.
            System.setProperty("braid.log.kafka", "OFF");
        }
        // picocli would load the classes of unused converters, and search all jars for Groovy.
        System.setProperty("picocli.converters.excludes", "java\\.(sql|time)\\..*");
        System.setProperty("picocli.disable.closures", "true");
        String plugins = System.getenv().getOrDefault(Plugins.VARIABLE, "");
        try {
            if (!plugins.isEmpty()) {
                Thread.currentThread().setContextClassLoader(Plugins.load(plugins));
            }
        } catch (IOException e) {
            Console.ofProcess().error(e.getMessage());
            System.exit(ExitCode.USAGE);
        }
        if (Versions.areRequested(arguments)) { // Parsing and System.exit would take most of the time.
            System.out.println(Versions.text());
            return;
        }
        if (arguments.length > 0 && !client) {
            ResidentMemory.follow();
        }
        // The threads of a node that has partly started would keep the process alive.
        Thread.currentThread().setUncaughtExceptionHandler((thread, failure) -> {
            Console.ofProcess().error(Utils.stackTrace(failure));
            System.exit(ExitCode.FAILED);
        });
        System.exit(BraidCommand.run(Console.ofProcess(), new BraidNodeLauncher(), arguments));
    }
}
