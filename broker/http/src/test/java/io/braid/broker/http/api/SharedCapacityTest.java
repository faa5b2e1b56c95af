package io.braid.broker.http.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.braid.broker.http.api.SharedCapacity.Lease;
import io.braid.protocol.Principal;
import io.braid.protocol.network.SharedBudget;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class SharedCapacityTest {
    private static final Principal ALICE = new Principal("User", "alice");
    private static final Principal BOB = new Principal("User", "bob");

    private final SharedCapacity capacity = new SharedCapacity("bytes", 1600, 10);

    private int take(Principal user, long amount) {
        try {
            capacity.lease(user).add(amount);
            return 200;
        } catch (HttpError e) {
            return e.status().code();
        }
    }

    @Test
    void busyUsersLeaveAReserveForOthers() {
        assertThat(take(ALICE, 800)).isEqualTo(200);
        assertThat(take(ALICE, 11)).isEqualTo(429);
        assertThat(take(BOB, 400)).isEqualTo(200);
        assertThat(take(BOB, 11)).isEqualTo(503);
        assertThat(take(new Principal("User", "admin"), 100)).isEqualTo(200);
    }

    @Test
    void userWhoFillsASmallHeapDoesNotLockOutOthers() {
        SharedBudget heap = new SharedBudget("heap", 1600, true);
        SharedCapacity streams = new SharedCapacity("bytes", 1600, 0, heap);
        Lease admitted = streams.open(ALICE, ALICE, 10);
        streams.open(ALICE, ALICE, 10).add(580);
        assertThatThrownBy(() -> admitted.add(100)).hasMessageContaining("a user may have at most 600 ");

        heap.adjust(new Principal("User", "kafka"), 100);
        assertThatThrownBy(() -> streams.open(ALICE, ALICE, 10))
                .isInstanceOfSatisfying(
                        HttpError.class, e -> assertThat(e.status().code()).isEqualTo(429));
        streams.open(BOB, BOB, 10);
        streams.open(BOB, BOB, 10).add(80);
        assertThat(streams.used()).isEqualTo(700);
        assertThatThrownBy(() -> streams.open(BOB, BOB, 10)).hasMessageContaining("its heap has no room");
    }

    @Test
    void singleRequestMayExceedTheShareOfItsUser() {
        assertThat(take(ALICE, 1201)).isEqualTo(503);
        assertThat(take(ALICE, 1200)).isEqualTo(200);
    }

    @Test
    void anonymousClientsMayUseEverythingAndSmallLeasesAlwaysPass() {
        assertThat(take(Principal.ANONYMOUS, 1000)).isEqualTo(200);
        assertThat(take(Principal.ANONYMOUS, 600)).isEqualTo(200);
        assertThat(take(Principal.ANONYMOUS, 11)).isEqualTo(503);
        assertThat(take(Principal.ANONYMOUS, 10)).isEqualTo(200);
    }

    @Test
    void closedLeaseHoldsNothingEvenIfItsRequestContinues() {
        Lease lease = capacity.lease(ALICE);
        lease.add(800);
        lease.close();
        lease.resize(700);
        lease.close();
        assertThat(take(Principal.ANONYMOUS, 1601)).isEqualTo(503);
        assertThat(take(Principal.ANONYMOUS, 1600)).isEqualTo(200);
    }

    @Test
    void revocableLeaseGivesWayOnlyToAnotherHolderInNeed() {
        List<String> revoked = new ArrayList<>();
        for (int size : List.of(300, 400)) {
            capacity.open(ALICE, new Principal("Holder", "of" + size), size)
                    .makeRevocable(() -> revoked.add("of" + size));
        }
        assertThatThrownBy(() -> capacity.open(ALICE, new Principal("Holder", "of300"), 200))
                .hasMessageContaining("holder");
        capacity.open(ALICE, new Principal("Holder", "fits"), 100);
        assertThat(revoked).isEmpty();

        capacity.open(ALICE, new Principal("Holder", "needs"), 100);

        assertThat(revoked).containsExactly("of400");
        assertThat(capacity.used()).isEqualTo(500);
    }
}
