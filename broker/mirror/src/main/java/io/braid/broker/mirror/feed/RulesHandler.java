package io.braid.broker.mirror.feed;

import io.braid.broker.access.Caller;
import io.braid.broker.feed.RulesRequest;
import io.braid.broker.feed.RulesResponse;
import io.braid.broker.feed.RulesResponse.Rule;
import io.braid.broker.handler.PageCollector;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.acl.AclOperation;

/** Handles ListRulesPage. */
final class RulesHandler extends FeedHandler<RulesRequest, RulesResponse> {
    private static final int PAGE_RULES = 2_000;

    RulesHandler(FeedHandlers node) {
        super(node, AclOperation.DESCRIBE_CONFIGS, RulesResponse::new);
    }

    @Override
    CompletableFuture<RulesResponse> respond(Caller caller, RulesRequest request, Prefixes prefixes) {
        PageCollector<Rule> first = new PageCollector<>(request.after(), PAGE_RULES);
        node.metadata().image().prefixRules().forEach(rule -> {
            if (prefixes.overlaps(rule.prefix())) {
                first.offer(rule.prefix(), new Rule(rule.prefix(), rule.settings()));
            }
        });
        PageCollector.Page<Rule> page = first.page();
        return CompletableFuture.completedFuture(new RulesResponse(page.entries(), page.next()));
    }
}
