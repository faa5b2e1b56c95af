package io.braid.cli.mirror;

import io.braid.broker.operator.AlterMirrorRequest;
import io.braid.broker.operator.AlterMirrorResponse;
import io.braid.cli.console.CliException;
import io.braid.cli.operator.OperatorClient;
import picocli.CommandLine.Parameters;

/** Base class of the commands that act on one link. */
abstract class LinkCommand extends TargetCommand {
    @Parameters(index = "0", paramLabel = "NAME", description = "The name of the link.")
    String link;

    @Override
    public final Integer call() throws Exception {
        if (link.isEmpty()) {
            throw CliException.usage("the name of the link is empty; see braid mirror list");
        }
        return super.call();
    }

    /** Sends a change, and prints the broker's warnings. */
    final AlterMirrorResponse alter(OperatorClient client, AlterMirrorRequest request) {
        AlterMirrorResponse response = client.send(request, AlterMirrorResponse.class);
        response.warnings().forEach(console::error);
        return response;
    }
}
