package io.braid.cli.mirror;

import io.braid.cli.console.CliException;
import picocli.CommandLine.Parameters;

/** The name of the link on which a command acts; a picocli mixin. */
final class LinkName {

    @Parameters(index = "0", paramLabel = "NAME", description = "The name of the link.")
    private String name;

    String get() {
        if (name.isEmpty()) {
            throw CliException.usage("the name of the link is empty; see braid mirror list");
        }
        return name;
    }
}
