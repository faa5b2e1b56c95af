package io.braid.quorum.session;

import io.braid.quorum.message.LinkReport;
import java.util.List;
import java.util.Optional;

/** Exchanges link reports with brokers that may be unreachable, through the controllers. Called on any thread; must not block. */
public interface LinkReporter {
    /** Returns the report for the next heartbeat, or empty if no link is in doubt. */
    Optional<LinkReport> report();

    /** Receives the reports in each heartbeat response, which are usually none. */
    void onReports(List<LinkReport> reports);
}
