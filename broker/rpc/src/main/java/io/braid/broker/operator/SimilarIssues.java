package io.braid.broker.operator;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.stream.Collectors;

/** Shortens a list of health issues of one kind, such as lagging groups. Pure. */
public final class SimilarIssues {
    public static final int MAX_LISTED = 10;

    private SimilarIssues() {}

    /** Returns the first issues. The last of them states how many are omitted. */
    public static List<HealthIssue> first(Collection<HealthIssue> all) {
        List<HealthIssue> listed =
                new ArrayList<>(all.stream().limit(MAX_LISTED).toList());
        if (all.size() > MAX_LISTED) {
            HealthIssue last = listed.remove(MAX_LISTED - 1);
            listed.add(new HealthIssue(
                    last.alert(),
                    last.error(),
                    last.subject(),
                    last.message() + " (only " + MAX_LISTED + " of " + all.size() + " similar issues are listed)",
                    last.action()));
        }
        return listed;
    }

    /** Lists the first ids, and marks any omission. */
    static String ids(List<Integer> ids, int max) {
        String first = ids.stream().limit(max).map(String::valueOf).collect(Collectors.joining(", "));
        return ids.size() > max ? first + ", ..." : first;
    }
}
