package io.braid.cli.mirror;

import io.braid.broker.operator.AlterMirrorRequest;
import io.braid.protocol.json.Fields;
import picocli.CommandLine.Command;

/** Pauses or resumes a link. */
abstract class MirrorPauseCommand extends LinkCommand {

    void change(AlterMirrorRequest request, String outcome) {
        call(client -> alter(client, request));
        printOutcome(outcome, Fields.of("link", link), "link " + link);
    }

    @Command(
            name = "pause",
            description = {
                "Stop copying until the link is resumed.",
                "Resume it before the source's retention or compaction removes records that it has not copied."
            })
    static final class Pause extends MirrorPauseCommand {
        @Override
        protected void run() {
            change(AlterMirrorRequest.pause(link), "paused");
        }
    }

    @Command(name = "resume", description = "Continue copying after a pause.")
    static final class Resume extends MirrorPauseCommand {
        @Override
        protected void run() {
            change(AlterMirrorRequest.resume(link), "resumed");
        }
    }
}
