package io.braid.cli.mirror;

import io.braid.broker.link.MirrorStatus;
import io.braid.broker.operator.AlterMirrorRequest;
import io.braid.cli.console.CliException;
import io.braid.cli.console.DryRun;
import io.braid.protocol.json.Fields;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

@Command(name = "delete", description = "Delete a link and its stored credentials. Promote or delete its topics first.")
final class MirrorDeleteCommand extends LinkCommand {

    @Mixin
    private DryRun dryRun = new DryRun();

    @Override
    protected void run() {
        call(client -> {
            if (dryRun.isSet()) {
                MirrorStatus.TopicCounts topics = client.mirror(link, 0).topics();
                if (topics.total() > topics.promoted()) {
                    throw CliException.failed("link " + link + " still has read-only topics; promote them, or pause"
                            + " the link and delete them");
                }
            } else {
                alter(client, AlterMirrorRequest.delete(link));
            }
            printChange(dryRun, "delete", "deleted", Fields.of("link", link), "link " + link);
        });
    }
}
