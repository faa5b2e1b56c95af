"""Installs, upgrades and shrinks a cluster with the Helm chart. cluster.sh provides the programs and the image."""

import contextlib
import os
import re
import shutil
import subprocess
import tempfile
from pathlib import Path

from control_plane import ControlPlane, run, wait_for
from kubelet import GATEWAY, INSIDE, LABEL, OUTSIDE, Kubelet, http_get

IMAGE = os.environ["BRAID_IMAGE"]
VALUES = "--values=tests/kubernetes/values.yaml"
# The change that the rolling upgrade applies.
CHANGE = r"--set=config.num\.partitions=7"


def helm_upgrade(release, *options, check=True):
    repository, tag = IMAGE.rsplit(":", 1)
    return run("helm", "upgrade", "--install", release, "deploy/helm/braid", f"--set-string=image.repository={repository},image.tag={tag}",
               *options, check=check)


def assert_rejected(check, release, *options):
    result = helm_upgrade(release, *options, check=False)
    assert result.returncode != 0 and f"skipChecks={{{check}}}" in result.stderr, f"the check '{check}' accepted {options}: {result.stderr}"


def remove_containers():
    for container in run("docker", "ps", "-aq", f"--filter={LABEL[2:]}").stdout.split():
        run("docker", "rm", "-fv", container, check=False)
    run("docker", "network", "rm", INSIDE, OUTSIDE, check=False)


class Scenario:
    def __init__(self, work, cleanup):
        self.work = work
        self.api = ControlPlane(work, cleanup)
        self.kubelet = Kubelet(self.api, work)
        cleanup.callback(remove_containers)
        for network in INSIDE, OUTSIDE:
            run("docker", "network", "create", "--internal", LABEL, network)
        run("kubectl", "label", "namespace", "default", "pod-security.kubernetes.io/enforce=restricted")
        for index, zone in enumerate("aaabc"):
            name = f"machine-{index}"
            labels = {"kubernetes.io/hostname": name, "topology.kubernetes.io/zone": f"zone-{zone}"}
            capacity = {"cpu": "4", "memory": "8Gi", "pods": "10"}
            self.api.request("POST", "/nodes", {"metadata": {"name": name, "labels": labels}, "status": {"capacity": capacity}})
            volume = {"capacity": {"storage": "50Gi"}, "accessModes": ["ReadWriteOnce"], "hostPath": {"path": str(work / name)}}
            self.api.request("POST", "/persistentvolumes", {"metadata": {"name": name}, "spec": volume})

    def client(self, arguments, network=OUTSIDE, bootstrap=f"{GATEWAY}:9096", config="braid-secure/client.properties"):
        return ["docker", "run", "--rm", "-i", LABEL, "--no-healthcheck", "--user=0", f"--network={network}", f"--volume={self.work}:/work", "--workdir=/work",
                f"--env=BRAID_BOOTSTRAP={bootstrap}", *([f"--env=BRAID_CLIENT_CONFIG={config}"] if config else []), IMAGE, "bash", "-c", f"braid {arguments}"]

    def braid(self, arguments, **options):
        return run(*self.client(arguments, **options), input="").stdout

    def sync_until(self, description, condition):
        wait_for(description, lambda: self.kubelet.sync() or condition())

    def await_ready(self, release, count):
        self.sync_until(f"{count} ready pods", lambda: sum(name.startswith(release) for name in self.kubelet.ready) == count)
        run("kubectl", "wait", f"statefulset/{release}", f"--for=jsonpath={{.status.readyReplicas}}={count}", "--timeout=5m")

    def start_object_store(self):
        prefix = Path(shutil.which("weed")).parent.parent
        store = run("docker", "run", "-d", LABEL, "--no-healthcheck", "--user=0", f"--network={INSIDE}", "--network-alias=s3", f"--volume={prefix}:/weed:ro",
                    "--env=AWS_ACCESS_KEY_ID=braid", "--env=AWS_SECRET_ACCESS_KEY=braid-secret", IMAGE, "/weed/bin/weed", "server", "-dir=/tmp",
                    "-ip=127.0.0.1", "-ip.bind=127.0.0.1", "-s3", "-s3.ip.bind=0.0.0.0", "-s3.port.iceberg=0", "-master.telemetry=false",
                    "-master.volumeSizeLimitMB=64", "-volume.max=100").stdout.strip()
        wait_for("the S3 server", lambda: http_get(store, 8333, "/"))
        run("docker", "exec", "-i", store, "/weed/bin/weed", "shell", "-master=127.0.0.1:9333", input="s3.bucket.create -name braid\n")
        run("kubectl", "create", "secret", "generic", "s3", "--from-literal=access-key=braid", "--from-literal=secret-key=braid-secret")

    def plain_manifests_are_accepted(self):
        run("kubectl", "apply", "--dry-run=server", "--warnings-as-errors", "--recursive", "-f", "deploy/kubernetes")

    def single_unsecured_node_serves_clients(self):
        values = f"--set=replicas=1,controllers=1,heap=256m,gateway.enabled=true,gateway.allowPlaintext=true,gateway.host={GATEWAY}"
        helm_upgrade("dev", values)
        assert_rejected("ready", "dev", values)
        self.await_ready("dev", 1)
        self.braid("topics create test", config=None)
        assert_rejected("security", "dev", values, "--set=security.enabled=true")
        run("kubectl", "scale", "statefulset/dev", "--replicas=0")
        self.sync_until("the pod to stop", lambda: not self.kubelet.ready)

    def secured_cluster_starts_in_three_racks(self):
        self.start_object_store()
        self.braid(f"secure braid --name=braid.default.svc --name={GATEWAY} --name=braid-{{1..9}}.braid-nodes{{,.default.svc}}", config=None)
        run("kubectl", "create", "secret", "generic", "braid-secure", f"--from-file={self.work}/braid-secure/braid")
        helm_upgrade("braid", VALUES)
        self.await_ready("braid", 4)
        brokers = self.braid("brokers list", network=INSIDE, bootstrap="braid.default.svc:9092")
        assert sorted(re.findall(r"zone-(\w)", brokers)) == list("aabc"), brokers
        assert "uses TLS" in run(*self.client("topics list", config=None), input="", check=False).stderr
        assert "braid_metadata_version" in http_get(self.kubelet.ready["braid-4"], 9644, "/metrics")

    def unsafe_upgrades_are_rejected(self):
        assert_rejected("replicas", "braid", VALUES, "--set=replicas=3")
        assert_rejected("controllers", "braid", VALUES, "--set=controllers=1")
        assert_rejected("security", "braid", VALUES, "--set=security.enabled=false,gateway.enabled=false")
        assert_rejected("objectStorage", "braid", VALUES, "--set=objectStorage.url=s3://other")

    def rolling_upgrade_loses_no_records(self):
        self.braid("topics create orders --partitions 8")
        producer = subprocess.Popen(self.client("produce orders"), stdin=subprocess.PIPE, text=True)
        sent = []

        def produce_until(event_count):
            sent.append(f"order {len(sent)}")
            print(sent[-1], file=producer.stdin, flush=True)
            return len(self.kubelet.events) >= event_count

        self.kubelet.events.clear()
        helm_upgrade("braid", VALUES, CHANGE)
        self.sync_until("the first pod to stop", lambda: produce_until(1))
        run("kubectl", "wait", "pdb/braid", "--for=jsonpath={.status.disruptionsAllowed}=0", "--timeout=5m")
        eviction = {"apiVersion": "policy/v1", "kind": "Eviction", "metadata": {"name": "braid-1"}}
        assert self.api.request("POST", "pods/braid-1/eviction", eviction, allow=[429])["code"] == 429, "a second pod was evicted"
        self.sync_until("all pods to restart", lambda: produce_until(8))
        assert self.kubelet.events == [f"braid-{node} {event}" for node in (4, 3, 2, 1) for event in ("stopped", "ready")], self.kubelet.events
        producer.communicate(timeout=300)
        assert producer.returncode == 0, "the producer failed"
        received = self.braid(f"consume orders --from-beginning --max {len(sent)}").splitlines()
        assert sorted(received) == sorted(sent), received
        assert re.search(r"num\.partitions\W+7", self.braid("brokers configs 1"))

    def records_reach_the_object_store(self):
        self.braid("storage upload --wait 300")

    def drained_broker_is_removed_without_restarts(self):
        self.braid("shards drain 4 --wait")
        self.kubelet.events.clear()
        helm_upgrade("braid", VALUES, CHANGE, "--set=replicas=3,upgrade.skipChecks={replicas}")
        self.await_ready("braid", 3)
        self.braid("brokers remove 4")
        self.kubelet.sync()
        assert self.kubelet.events == ["braid-4 stopped"], self.kubelet.events


def main():
    work = Path(tempfile.mkdtemp(prefix="braid-chart."))
    print(f"after a failure, the logs remain in {work}")
    with contextlib.ExitStack() as cleanup:
        scenario = Scenario(work, cleanup)
        for step in (
            scenario.plain_manifests_are_accepted,
            scenario.single_unsecured_node_serves_clients,
            scenario.secured_cluster_starts_in_three_racks,
            scenario.unsafe_upgrades_are_rejected,
            scenario.rolling_upgrade_loses_no_records,
            scenario.records_reach_the_object_store,
            scenario.drained_broker_is_removed_without_restarts,
        ):
            step()
            print("ok:", step.__name__.replace("_", " "))
    shutil.rmtree(work)


if __name__ == "__main__":
    main()
