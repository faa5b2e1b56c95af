package io.braid.broker.group.decision;

import io.braid.broker.group.ClassicState;
import io.braid.broker.group.Group;
import io.braid.broker.group.GroupState;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.message.ListGroupsResponseData.ListedGroup;

/**
 * The filters of a ListGroups request (KIP-518, KIP-848). Names are compared case-insensitively. Immutable.
 *
 * @param states the states to match, or empty for all
 * @param types the types to match, or empty for all
 */
public record GroupFilter(Set<String> states, Set<String> types) {
    public static GroupFilter of(Collection<String> states, Collection<String> types) {
        return new GroupFilter(lower(states), lower(types));
    }

    /** Returns the matching groups, ordered by id, including those whose only offsets are in an open transaction. */
    public List<ListedGroup> of(GroupState state) {
        return of(state, state.keys());
    }

    /** Returns the matching groups among {@code groupIds}. */
    List<ListedGroup> of(GroupState state, Collection<String> groupIds) {
        List<ListedGroup> found = new ArrayList<>();
        for (String groupId : groupIds) {
            Optional<Group> group = state.group(groupId);
            ListedGroup row = new ListedGroup()
                    .setGroupId(groupId)
                    .setProtocolType(group.map(Group::protocolType).orElse(""))
                    .setGroupState(group.map(Group::stateName).orElse(ClassicState.EMPTY.protocolName()))
                    .setGroupType(typeName(group.map(Group::type).orElse(GroupType.CLASSIC)));
            if (matches(states, row.groupState()) && matches(types, row.groupType())) {
                found.add(row);
            }
        }
        return found;
    }

    static String typeName(GroupType type) {
        return type.toString().toLowerCase(Locale.ROOT);
    }

    private static boolean matches(Set<String> wanted, String value) {
        return wanted.isEmpty() || wanted.contains(value.toLowerCase(Locale.ROOT));
    }

    private static Set<String> lower(Collection<String> names) {
        return names.stream().map(name -> name.trim().toLowerCase(Locale.ROOT)).collect(Collectors.toUnmodifiableSet());
    }
}
