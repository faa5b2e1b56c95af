package io.braid.cli.mirror;

import io.braid.broker.link.MirrorStatus;
import io.braid.broker.operator.AlterMirrorRequest;
import io.braid.cli.console.CliException;
import io.braid.cli.console.ConsoleCommand;
import io.braid.cli.console.DryRun;
import io.braid.protocol.json.Fields;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

@Command(
        name = "delete",
        description = "Delete a link and its stored credentials. Promote or delete its topics first.",
        sortOptions = false)
final class MirrorDeleteCommand extends ConsoleCommand {

    @Mixin
    private LinkName name = new LinkName();

    @Mixin
    private DryRun dryRun = new DryRun();

    @Mixin
    private TargetOptions.Alone target = new TargetOptions.Alone();

    @Override
    protected void run() throws InterruptedException {
        String link = name.get();
        target.call(console, client -> {
            if (dryRun.isSet()) {
                MirrorStatus.TopicCounts topics = client.mirror(link, 0).topics();
                if (topics.total() > topics.promoted()) {
                    throw CliException.failed("link " + link + " still has read-only topics; promote them, or pause"
                            + " the link and delete them");
                }
            } else {
                TargetOptions.alter(console, client, AlterMirrorRequest.delete(link));
            }
            target.print(
                    console,
                    Fields.of("link", link).with("outcome", dryRun.outcome("deleted")),
                    dryRun.verb("delete", "deleted") + " link " + link);
        });
    }
}
