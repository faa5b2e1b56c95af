package io.braid.cli.mirror;

import io.braid.broker.operator.AlterMirrorRequest;
import io.braid.cli.console.ConsoleCommand;
import io.braid.protocol.json.Fields;
import java.util.function.Function;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Pauses or resumes a link. */
abstract class MirrorPauseCommand extends ConsoleCommand {

    @Mixin
    private LinkName name = new LinkName();

    @Mixin
    private TargetOptions.Alone target = new TargetOptions.Alone();

    private final Function<String, AlterMirrorRequest> request;
    private final String outcome;

    private MirrorPauseCommand(Function<String, AlterMirrorRequest> request, String outcome) {
        this.request = request;
        this.outcome = outcome;
    }

    @Command(
            name = "pause",
            description = {
                "Stop copying until the link is resumed.",
                "Resume it before the source's retention or compaction removes records that it has not copied."
            },
            sortOptions = false)
    static final class Pause extends MirrorPauseCommand {
        Pause() {
            super(AlterMirrorRequest::pause, "paused");
        }
    }

    @Command(name = "resume", description = "Continue copying after a pause.", sortOptions = false)
    static final class Resume extends MirrorPauseCommand {
        Resume() {
            super(AlterMirrorRequest::resume, "resumed");
        }
    }

    @Override
    protected void run() throws InterruptedException {
        String link = name.get();
        target.call(console, client -> {
            TargetOptions.alter(console, client, request.apply(link));
            target.print(console, Fields.of("link", link).with("outcome", outcome), outcome + " link " + link);
        });
    }
}
