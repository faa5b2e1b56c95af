"""Tests rollouts and the chart's checks on a real control plane. The pods run nothing; the test sets their readiness."""

import contextlib
import json
import tempfile
import time
from pathlib import Path

from control_plane import ControlPlane, run, wait_for

VALUES = "--set=separateMachines=false,upgrade.minReadySeconds=0,objectStorage.url=s3://bucket"
RESTORE = "--set=restore.from=s3://bucket,restore.point=p1,restore.clusterId=new"


def helm_upgrade(*options, check=True):
    return run("helm", "upgrade", "--install", "braid", "deploy/helm/braid", VALUES, *options, check=check)


def assert_rejected(check, *options):
    result = helm_upgrade(*options, check=False)
    assert f"skipChecks={{{check}}}" in result.stderr, f"the check '{check}' accepted {options}: {result.stderr}"


class Scenario:
    """No pod is scheduled, so a deleted pod disappears immediately."""

    def __init__(self, api):
        self.api = api

    def pods(self):
        return {int(pod["metadata"]["name"].removeprefix("braid-")): pod["metadata"]["uid"] for pod in self.api.request("GET", "pods")["items"]}

    def set_ready(self, ready, *nodes, total):
        for node in nodes:
            wait_for(f"pod {node}", lambda node=node: node in self.pods())
            condition = {"type": "Ready", "status": str(ready), "lastTransitionTime": time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime())}
            self.api.request("PATCH", f"pods/braid-{node}/status", {"status": {"phase": "Running", "conditions": [condition]}})
        if total is not None:
            wait_for(f"{total} available pods", lambda: self.status().get("availableReplicas", 0) == total)

    def status(self):
        return json.loads(run("kubectl", "get", "statefulset/braid", "--output=json").stdout)["status"]

    def await_replaced(self, before, node):
        wait_for(f"a new pod {node}", lambda: self.pods().get(node, before[node]) != before[node])

    def finish_rollout(self, before, *nodes):
        for node in nodes:
            self.await_replaced(before, node)
            self.set_ready(True, node, total=None)
        run("kubectl", "rollout", "status", "statefulset/braid", "--timeout=5m")

    def assert_paused(self, node, trigger):
        """Waits until the controller's deletion of the pod is rejected."""

        def rejections():
            return self.api.log("kube-controller-manager").count(f'pods \\"braid-{node}\\" is forbidden')

        uid, count = self.pods()[node], rejections()
        trigger()
        wait_for("the controller's attempt", lambda: rejections() > count or self.pods().get(node) != uid)
        assert self.pods().get(node) == uid, f"pod {node} was deleted while another was down"

    def restart(self):
        time.sleep(1)  # kubectl marks a restart with the time in seconds
        run("kubectl", "rollout", "restart", "statefulset/braid")

    def restore_applies_only_to_a_new_installation(self):
        helm_upgrade(RESTORE)
        helm_upgrade(RESTORE, "--set=restore.partial=true")
        assert_rejected("restore")
        self.set_ready(True, 1, 2, 3, total=3)
        assert_rejected("restore", RESTORE, "--set=restore.partial=true,replicas=4")
        revision = self.status()["updateRevision"]
        helm_upgrade()
        assert_rejected("restore", RESTORE)
        assert self.status()["updateRevision"] == revision

    def rollout_waits_for_a_pod_that_is_already_down(self):
        before = self.pods()
        self.set_ready(False, 1, total=2)
        self.assert_paused(3, self.restart)
        self.set_ready(True, 1, total=None)
        self.finish_rollout(before, 3, 2, 1)

    def rollout_pauses_for_a_failure_and_continues_when_the_broken_pod_is_deleted(self):
        before = self.pods()
        self.restart()
        self.await_replaced(before, 3)
        self.set_ready(False, 1, total=1)
        self.assert_paused(2, lambda: self.set_ready(True, 3, total=None))
        run("kubectl", "delete", "pod", "braid-1")
        self.await_replaced(before, 1)
        replacement = self.pods()[1]
        self.finish_rollout(before, 1, 2)
        assert self.pods()[1] == replacement, "pod 1 returned with its old template"

    def rollback_replaces_a_pod_that_cannot_start(self):
        before = self.pods()
        helm_upgrade("--set=config.flush=replicated")
        self.await_replaced(before, 3)
        self.set_ready(False, 3, total=2)
        before = self.pods()
        run("helm", "rollback", "braid")
        self.finish_rollout(before, 3)

    def cluster_that_is_down_accepts_a_new_template(self):
        before = self.pods()
        self.set_ready(False, 1, 2, 3, total=0)
        self.restart()
        self.await_replaced(before, 3)
        self.set_ready(True, 1, 2, total=2)
        self.finish_rollout(before, 3, 2, 1)

    def scaling_to_zero_ignores_a_broken_pod(self):
        self.set_ready(False, 1, total=2)
        run("kubectl", "scale", "statefulset/braid", "--replicas=0")
        wait_for("no pods", lambda: not self.pods())

    def guard_survives_a_new_installation_and_can_be_turned_off(self):
        run("helm", "uninstall", "braid")
        time.sleep(3)  # the API server drops unused watches once per second
        helm_upgrade()
        self.set_ready(False, 1, total=0)
        self.set_ready(True, 2, 3, total=2)
        before = self.pods()
        self.assert_paused(3, self.restart)
        helm_upgrade("--set=upgrade.guard=false,upgrade.skipChecks={ready}")
        self.await_replaced(before, 3)


def main():
    with contextlib.ExitStack() as cleanup:
        work = Path(cleanup.enter_context(tempfile.TemporaryDirectory(prefix="braid-rollout.")))
        scenario = Scenario(ControlPlane(work, cleanup))
        for step in (
            scenario.restore_applies_only_to_a_new_installation,
            scenario.rollout_waits_for_a_pod_that_is_already_down,
            scenario.rollout_pauses_for_a_failure_and_continues_when_the_broken_pod_is_deleted,
            scenario.rollback_replaces_a_pod_that_cannot_start,
            scenario.cluster_that_is_down_accepts_a_new_template,
            scenario.scaling_to_zero_ignores_a_broken_pod,
            scenario.guard_survives_a_new_installation_and_can_be_turned_off,
        ):
            step()
            print("ok:", step.__name__.replace("_", " "))


if __name__ == "__main__":
    main()
