package io.braid.perf.routing;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.OffsetDateTime;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Extracts the times of leader changes from broker logs, which have millisecond timestamps: {@code time=...
 * event=shard_role shard=5 role=leader leader=2 epoch=7 ...}. Stateless.
 */
final class RoleLog {
    private static final Pattern LINE =
            Pattern.compile("^time=(\\S+) .*event=shard_role shard=(\\d+) role=\\w+ leader=(-?\\d+) epoch=(\\d+) .*");

    private RoleLog() {}

    /** A shard's new leader, as logged by the first broker that applied the change. */
    record Role(int shard, int leaderEpoch, int leader, long appliedMs) {}

    /** Returns the leader changes ordered by shard and epoch, except those that leave a shard leaderless. */
    static Collection<Role> read(List<Path> logs) throws IOException {
        Map<Role, Role> first =
                new TreeMap<>(Comparator.comparingInt(Role::shard).thenComparingInt(Role::leaderEpoch));
        for (Path log : logs) {
            for (String line : Files.readAllLines(log)) {
                Matcher matcher = LINE.matcher(line);
                if (matcher.matches() && Integer.parseInt(matcher.group(3)) >= 0) {
                    Role role = new Role(
                            Integer.parseInt(matcher.group(2)),
                            Integer.parseInt(matcher.group(4)),
                            Integer.parseInt(matcher.group(3)),
                            OffsetDateTime.parse(matcher.group(1)).toInstant().toEpochMilli());
                    first.merge(role, role, (known, other) -> other.appliedMs() < known.appliedMs() ? other : known);
                }
            }
        }
        return first.values();
    }
}
