package io.braid.simulation.applications;

import io.braid.simulation.SeededRandom;
import io.braid.simulation.cluster.Action;
import io.braid.simulation.cluster.Actor;
import io.braid.simulation.cluster.Cluster;
import io.braid.simulation.cluster.Workload;
import io.braid.simulation.coordinators.GroupWorkload;
import io.braid.simulation.kernel.SimProcess;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;

/** Runs the {@link Program} that the seed selects, restarts its members, and changes its topics and permissions. */
public final class ApplicationWorkload extends Actor implements Workload {
    /** The longest delay after the last fault: a request timeout on a silent connection, a rebalance, and a margin. */
    static final long TIMEOUT_MS = 50_000;

    /** The longest call in a run without faults. */
    private static final long CALM_TIMEOUT_MS = 20_000;

    private final Program program;
    private final Devices devices;
    private final Member[] members;
    private int downtimes;
    private boolean denied;

    /** @param braid whether the program uses Braid's clients instead of kafka-clients */
    public ApplicationWorkload(Cluster cluster, boolean braid) {
        super(cluster);
        Program drawn = Program.draw(world.random("program"));
        program = braid ? drawn : drawn.forKafka();
        devices = new Devices(cluster, program);
        members = new Member[program.members()];
        GroupWorkload.shortenTimeouts(cluster, "consumer");
        if (program.changes().contains(Program.Change.DENY)) {
            cluster.set("authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer");
            cluster.set("allow.everyone.if.no.acl.found=true");
        }
    }

    @Override
    public void start() throws Exception {
        world.log("runs " + program);
        if (program.changes().contains(Program.Change.DENY)) {
            cluster.admin()
                    .createAcls(List.of(acl(AclOperation.ALL, AclPermissionType.ALLOW)))
                    .all()
                    .get();
        }
        devices.start();
        members[0] = new Member(cluster, program, devices, 0);
        world.await("the application to read", () -> {
            devices.writeToFirst();
            Thread.sleep(400);
            return members[0].hasRead;
        });
        Thread.sleep(GroupClient.AUTO_COMMIT.toMillis() * 3 / 2);
        awaitCommits();
        devices.onStarted();
        SimProcess.current().start("application writer", () -> {
            while (world.isWriting()) {
                devices.writeToAny();
                Thread.sleep(700);
            }
        });
        SimProcess.current().start("application supervisor", this::supervise);
    }

    private void supervise() throws InterruptedException {
        while (true) {
            for (int slot = 0; slot < members.length; slot++) {
                Thread.sleep(1_000);
                Member member = members[slot];
                if (member != null && member.process.isAlive()) {
                    world.check(
                            member.callMs < 0
                                    || world.quietMsSince(member.callMs)
                                            <= (world.faults() == 0 ? CALM_TIMEOUT_MS : TIMEOUT_MS),
                            "an application's " + member.call + " returns",
                            program::toString);
                } else if (downtimes == 0 && world.isWriting()) {
                    members[slot] = new Member(cluster, program, devices, slot);
                }
            }
        }
    }

    private List<Member> running() {
        return Stream.of(members)
                .filter(member -> member != null && member.process.isAlive())
                .toList();
    }

    @Override
    public List<Action> actions() {
        List<Action> actions = new ArrayList<>();
        actions.add(new Action("restart the application", 12, this::restart));
        for (Program.Change change : program.changes()) {
            actions.add(new Action(
                    "application topics: " + change,
                    25,
                    change == Program.Change.DENY ? random -> deny() : random -> devices.change(change, random)));
        }
        return actions;
    }

    private void restart(SeededRandom random) throws InterruptedException {
        downtimes++;
        for (Member member : running()) {
            if (random.oneIn(4) && program.commit() != Program.Commit.TRANSACTION) {
                member.process.kill();
            } else {
                member.leaving = true;
            }
        }
        Thread.sleep(random.between(1, 6_000));
        downtimes--;
    }

    /** Denies all reads until a poll reports that. */
    private void deny() throws Exception {
        if (denied || cluster.settings.containsKey("super.users")) {
            return;
        }
        denied = true;
        AclBinding denial = acl(AclOperation.READ, AclPermissionType.DENY);
        long startMs = world.nowMs();
        world.await("the denial", () -> cluster.changes().createAcl(denial));
        world.awaitNone("an application learns of a missing permission", TIMEOUT_MS, () -> {
            devices.writeToAny();
            Thread.sleep(400);
            return running().stream().anyMatch(member -> member.deniedMs >= startMs)
                    ? List.of()
                    : List.of("an error of " + program);
        });
        world.tally.count("application topics: " + Program.Change.DENY);
        permit();
        denied = false;
    }

    private void permit() throws Exception {
        AclBinding denial = acl(AclOperation.READ, AclPermissionType.DENY);
        world.await("the permission", () -> cluster.changes().deleteAcl(denial));
    }

    private AclBinding acl(AclOperation operation, AclPermissionType type) {
        return new AclBinding(
                new ResourcePattern(ResourceType.TOPIC, program.prefix(), PatternType.PREFIXED),
                new AccessControlEntry("User:*", "*", operation, type));
    }

    @Override
    public void drain() throws Exception {
        if (program.changes().contains(Program.Change.DENY)) {
            permit(); // A request that timed out may have taken effect late.
        }
        devices.writeToAll();
    }

    @Override
    public void verify() throws Exception {
        Thread restarts = SimProcess.current().start("application restarts", () -> {
            try {
                while (true) {
                    if (running().isEmpty()) {
                        members[0] = new Member(cluster, program, devices, 0);
                    }
                    Thread.sleep(1_000);
                }
            } catch (InterruptedException e) {
                running().forEach(member -> member.process.kill());
            }
        });
        devices.verify();
        awaitCommits();
        restarts.interrupt();
        restarts.join();
    }

    private void awaitCommits() throws Exception {
        long startMs = world.nowMs();
        world.awaitNone(
                "an application's commits succeed",
                TIMEOUT_MS,
                () -> !running().isEmpty() && running().stream().allMatch(member -> member.commitMs >= startMs)
                        ? List.of()
                        : List.of("a commit of " + program));
    }
}
