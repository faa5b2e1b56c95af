package io.braid.cli.mirror;

import io.braid.broker.link.MirrorStatus;
import io.braid.cli.console.ConsoleCommand;
import io.braid.protocol.json.Fields;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

@Command(name = "list", description = "List the links with their state and lag.", sortOptions = false)
final class MirrorListCommand extends ConsoleCommand {

    @Mixin
    private TargetOptions.Alone target = new TargetOptions.Alone();

    @Override
    protected void run() throws InterruptedException {
        target.call(console, client -> {
            for (MirrorStatus link : client.mirrors()) {
                Map<String, Object> fields = StatusLines.summary(link);
                printRow(target.json(), fields, Fields.text(fields));
            }
        });
    }
}
