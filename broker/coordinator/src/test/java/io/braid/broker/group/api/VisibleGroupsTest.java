package io.braid.broker.group.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.protocol.page.GroupsPageResponse;
import io.braid.protocol.page.GroupsPageResponse.Group;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class VisibleGroupsTest {
    private static final int PAGE = 4;
    private static final List<String> ALL =
            IntStream.range(101, 200).mapToObj(Integer::toString).toList();

    private static CompletableFuture<GroupsPageResponse> coordinatorPage(String after) {
        List<Group> page = ALL.stream()
                .filter(id -> id.compareTo(after) > 0)
                .limit(7)
                .map(id -> new Group(id, "classic", "Empty", ""))
                .toList();
        return CompletableFuture.completedFuture(
                new GroupsPageResponse(page, page.size() < 7 ? "" : page.get(6).id()));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 13, 23, 1000})
    void paginationDoesNotRevealHiddenGroups(int everyNth) {
        Predicate<String> visible = id -> Integer.parseInt(id) % everyNth == 0;
        List<String> expected = ALL.stream().filter(visible).toList();

        List<String> found = new ArrayList<>();
        String after = "";
        do {
            GroupsPageResponse page = new VisibleGroups(VisibleGroupsTest::coordinatorPage, visible, PAGE)
                    .after(after)
                    .join();
            assertThat(page.groups()).hasSize(Math.min(PAGE, expected.size() - found.size()));
            page.groups().forEach(group -> found.add(group.id()));
            after = page.next();
            assertThat(after).isEqualTo(found.size() == expected.size() ? "" : found.get(found.size() - 1));
        } while (!after.isEmpty());

        assertThat(found).isEqualTo(expected);
    }
}
