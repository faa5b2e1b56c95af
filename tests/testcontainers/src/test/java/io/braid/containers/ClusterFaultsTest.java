package io.braid.containers;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;

/**
 * Injects one fault per test into three containers under load. During the fault, every partition must accept writes and
 * reads. After it, all replicas must rejoin the ISR, and every acknowledged record must be stored exactly once.
 */
@RequiresImage
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("scripted")
class ClusterFaultsTest {

    private static Cluster cluster;

    @BeforeAll
    static void start() {
        cluster = new Cluster();
        cluster.start();
    }

    @AfterAll
    static void stop() {
        if (cluster != null) {
            cluster.close();
        }
    }

    @Test
    @Order(1)
    void nodeIsKilledAndRestarted() throws Exception {
        try (Workload load = new Workload("killed", cluster.bootstrap())) {
            load.awaitProgress("before");

            cluster.node(2).kill();
            load.awaitProgress("while a node is dead");
            assertThat(load.leaders()).isNotEmpty().doesNotContain(2);
            cluster.node(2).startAgain();
            cluster.node(2).awaitReady();

            load.awaitInSync();
            load.awaitProgress("after");
            load.verify();
        }
    }

    @Test
    @Order(3) // while leaders return to the reconnected node, so that the producer finds new leaders during the pause
    void nodeIsPausedAndResumed() throws Exception {
        try (Workload load = new Workload("paused", cluster.bootstrap())) {
            load.awaitProgress("before");

            cluster.node(3).pause();
            try {
                load.awaitProgress("while a node is paused");
            } finally {
                cluster.node(3).resume();
            }

            load.awaitInSync();
            load.awaitProgress("after");
            load.verify();
        }
    }

    @Test
    @Order(2)
    void nodeIsCutOffFromItsPeersButNotFromItsClients() throws Exception {
        try (Workload load = new Workload("disconnected", cluster.bootstrap())) {
            load.awaitProgress("before");

            cluster.node(1).disconnect();
            try {
                load.awaitProgress("while a node is isolated");
            } finally {
                cluster.node(1).connect();
            }

            load.awaitInSync();
            load.awaitProgress("after");
            load.verify();
        }
    }

    @Test
    @Order(4)
    void packetsBetweenTwoNodesAreDroppedInOneDirection() throws Exception {
        try (Workload load = new Workload("one-way", cluster.bootstrap())) {
            load.awaitProgress("before");

            Cluster.Cut cut = cluster.cut(cluster.node(1), cluster.node(2));
            try {
                load.awaitProgress("while packets from node 1 to node 2 are dropped");
            } finally {
                cut.heal();
            }

            load.awaitInSync();
            load.awaitProgress("after");
            load.verify();
        }
    }
}
