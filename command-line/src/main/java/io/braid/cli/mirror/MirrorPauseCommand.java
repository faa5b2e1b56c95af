package io.braid.cli.mirror;

import io.braid.broker.operator.AlterMirrorRequest;
import io.braid.cli.console.Console;
import io.braid.cli.console.ExitCode;
import io.braid.cli.console.Fields;
import java.util.concurrent.Callable;
import java.util.function.Function;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Pauses or resumes a link. */
abstract class MirrorPauseCommand implements Callable<Integer> {

    @Mixin
    private LinkName name = new LinkName();

    @Mixin
    private TargetOptions.Alone target = new TargetOptions.Alone();

    private final Console console;
    private final Function<String, AlterMirrorRequest> request;
    private final String outcome;

    private MirrorPauseCommand(Console console, Function<String, AlterMirrorRequest> request, String outcome) {
        this.console = console;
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
        Pause(Console console) {
            super(console, AlterMirrorRequest::pause, "paused");
        }
    }

    @Command(name = "resume", description = "Continue copying after a pause.", sortOptions = false)
    static final class Resume extends MirrorPauseCommand {
        Resume(Console console) {
            super(console, AlterMirrorRequest::resume, "resumed");
        }
    }

    @Override
    public Integer call() throws InterruptedException {
        String link = name.get();
        return target.call(console, client -> {
            TargetOptions.alter(console, client, request.apply(link));
            target.print(console, Fields.of("link", link, "outcome", outcome), outcome + " link " + link);
            return ExitCode.DONE;
        });
    }
}
