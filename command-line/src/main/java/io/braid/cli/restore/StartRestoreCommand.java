package io.braid.cli.restore;

import io.braid.broker.operator.StartRestoreRequest;
import io.braid.cli.catalog.TopicEffects;
import io.braid.cli.console.CliException;
import io.braid.cli.console.Confirmation;
import io.braid.cli.console.DryRun;
import io.braid.cli.operator.OperatorClient;
import io.braid.image.Restore;
import io.braid.image.config.RestoreSpec;
import io.braid.image.config.TopicScope;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options and steps that the restores of topics and shards share. */
abstract class StartRestoreCommand extends RestoreWatch {
    @Option(
            names = "--prefix",
            paramLabel = "PREFIX",
            description = "Restore the topics whose names start with PREFIX.")
    private String prefix;

    @Option(
            names = "--to",
            paramLabel = "NAME",
            description = "Restore under this name, or with this prefix instead of PREFIX.")
    private String to;

    @Option(
            names = "--point",
            paramLabel = "POINT",
            description =
                    "The restore point, or the name of a hold. Default: the newest point from before the deletion or loss.")
    private String point = "";

    @Option(
            names = "--groups",
            description = "Also restore the groups' offsets in the topics that the restore creates.")
    private boolean groups;

    @Option(
            names = "--replace",
            description =
                    "If another topic has taken a name, delete that topic and its records once the restored records are complete.")
    private boolean replace;

    @Option(
            names = "--skip-existing",
            description = "If another topic has taken a name, restore only the other topics.")
    private boolean skipExisting;

    @Mixin
    private DryRun dryRun = new DryRun();

    @Mixin
    private Confirmation confirmation = new Confirmation();

    abstract Optional<String> topic();

    abstract List<Integer> shards();

    @Override
    protected final void check() {
        if (topic().isPresent() ? prefix != null : (prefix == null && shards().isEmpty())) {
            throw CliException.usage("specify either a topic or --prefix");
        }
        if (replace && skipExisting) {
            throw CliException.usage("specify either --replace or --skip-existing");
        }
        if (shards().stream().anyMatch(id -> id < 0)) {
            throw CliException.usage("a shard id is negative; see braid shards list");
        }
        if (spec().inPlace() && (groups || replace || skipExisting)) {
            throw CliException.usage("--groups, --replace and --skip-existing apply only to new topics; add --to");
        }
    }

    private RestoreSpec spec() {
        TopicScope scope =
                topic().map(TopicScope::topic).orElse(prefix == null ? TopicScope.ALL : TopicScope.prefix(prefix));
        RestoreSpec.OnConflict onConflict = replace
                ? RestoreSpec.OnConflict.REPLACE
                : skipExisting ? RestoreSpec.OnConflict.SKIP : RestoreSpec.OnConflict.FAIL;
        return new RestoreSpec(scope, to == null ? scope.name() : to, shards(), groups, onConflict);
    }

    @Override
    protected void run(OperatorClient client) {
        // The validation rejects an impossible restore before the question, and recognizes a repeated command.
        if (replace
                && !dryRun.isSet()
                && confirmation.isNeeded()
                && request(client, new StartRestoreRequest(spec(), point, true)).phase() == Restore.Phase.CREATING) {
            confirmation.requireIfDestructive(
                    console, () -> new TopicEffects(clientOptions()).ofReplacement(spec().targetScope()));
        }
        Restore started = request(client, new StartRestoreRequest(spec(), point, dryRun.isSet()));
        if (dryRun.isSet()) {
            show(started, started.phase() == Restore.Phase.CREATING ? "planned" : state(started));
            return;
        }
        note((started.isRunning() ? "restoring " : "an earlier command has restored ") + spec().describe()
                + " from point " + started.point());
        if (started.phase() == Restore.Phase.CREATING) {
            started.progress().examples().forEach(this::note);
        }
        Restore restore = await(client, started);
        if (restore.phase() != Restore.Phase.DONE) {
            fail(
                    restore.isRunning()
                            ? "the cluster retries every minute; to give up, run braid topics restores --cancel "
                                    + restore.name()
                            : "the restore was canceled");
            return;
        }
        note(
                "retention and compaction are paused in the restored topics; to resume them, run braid topics restores --resume-retention "
                        + restore.name());
        failUnless(restore.progress().omissions() == 0);
    }
}
