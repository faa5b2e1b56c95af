package io.braid.cli.mirror;

import picocli.CommandLine.Command;

@Command(name = "list", description = "List the links with their state and lag.")
final class MirrorListCommand extends TargetCommand {

    @Override
    protected void run() {
        call(client -> client.mirrors().forEach(link -> printRow(StatusLines.summary(link))));
    }
}
