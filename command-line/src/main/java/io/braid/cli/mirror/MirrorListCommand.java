package io.braid.cli.mirror;

import io.braid.broker.link.MirrorStatus;
import io.braid.cli.console.Console;
import io.braid.cli.console.ExitCode;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

@Command(name = "list", description = "List the links with their state and lag.", sortOptions = false)
final class MirrorListCommand implements Callable<Integer> {

    @Mixin
    private TargetOptions.Alone target = new TargetOptions.Alone();

    private final Console console;

    MirrorListCommand(Console console) {
        this.console = console;
    }

    @Override
    public Integer call() throws InterruptedException {
        return target.call(console, client -> {
            for (MirrorStatus link : client.mirrors()) {
                Map<String, Object> fields = StatusLines.summary(link);
                target.print(console, fields, StatusLines.text(fields));
            }
            return ExitCode.DONE;
        });
    }
}
