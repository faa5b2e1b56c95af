package io.braid.broker.feed;

import io.braid.protocol.message.ByteReader;
import io.braid.protocol.message.ByteWriter;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.protocol.Errors;

/** A page of prefix rules. */
public final class RulesResponse extends FeedResponse {
    /** The settings for a prefix. */
    public record Rule(String prefix, Map<String, String> settings) {}

    private List<Rule> rules = List.of();
    private String next = "";

    public RulesResponse() {
        this(Errors.NONE);
    }

    public RulesResponse(Errors error) {
        super(FeedApis.RULES, error);
    }

    public RulesResponse(List<Rule> rules, String next) {
        this();
        this.rules = List.copyOf(rules);
        this.next = next;
    }

    public List<Rule> rules() {
        return rules;
    }

    /** Returns the cursor of the next page, or "" if this page is the last. */
    public String next() {
        return next;
    }

    @Override
    void encodeFields(ByteWriter out) {
        out.writeList(rules, (to, rule) -> {
            to.writeString(rule.prefix());
            writeSettings(to, rule.settings());
        });
        out.writeString(next);
    }

    @Override
    void decodeFields(ByteReader in) {
        rules = in.readList(from -> new Rule(from.readString(), readSettings(from)));
        next = in.readString();
    }
}
