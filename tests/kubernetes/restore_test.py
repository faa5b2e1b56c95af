"""Runs the scripts of the chart's containers as local processes, each pod on a separate loopback address, to restore a cluster."""

import contextlib
import os
import re
import subprocess
import tempfile
from pathlib import Path

import yaml
from control_plane import run, wait_for

BRAID = str(Path("bin/braid").resolve())
NODES = (1, 2, 3)


def address(node):
    return f"127.0.77.{node}"


class Release:
    def __init__(self, work, cleanup, *options):
        self.work, self.cleanup = work, cleanup
        values = rf"--set=heap=256m,directMemory=128m,objectStorage.url=file://{work}/store,config.shards\.per\.pool=3"
        rendered = run("helm", "template", "braid", "deploy/helm/braid", values, *options).stdout
        self.objects = {f"{item['kind']}/{item['metadata']['name']}": item for item in yaml.safe_load_all(rendered) if item}

    def environment(self, container, node, volume):
        image = dict(re.findall(r"(BRAID_FALLBACK_\w+)=(\S+)", Path("Dockerfile").read_text().replace("0.0.0.0", address(node))))
        variables = image | self.objects["ConfigMap/braid"]["data"] | {"BRAID_FALLBACK_LOG_DIRS": str(self.work / volume)}
        fields = {"metadata.name": f"braid-{node}", "metadata.namespace": "default", "metadata.labels['apps.kubernetes.io/pod-index']": str(node)}
        for variable in container["env"]:
            if "value" in variable:
                variables[variable["name"]] = re.sub(r"\$\((\w+)\)", lambda match: variables[match[1]], variable["value"])
            elif "fieldRef" in variable["valueFrom"]:
                variables[variable["name"]] = fields[variable["valueFrom"]["fieldRef"]["fieldPath"]]
            elif source := self.objects.get(f"ConfigMap/{variable['valueFrom']['configMapKeyRef']['name']}"):
                variables[variable["name"]] = source["data"][variable["valueFrom"]["configMapKeyRef"]["key"]]
        return os.environ | variables

    def start(self, kind, node, volume):
        """Returns the process of a container, and a function that returns its output."""
        (container,) = self.objects["StatefulSet/braid"]["spec"]["template"]["spec"][kind]
        command = [word.replace("/opt/braid/bin/braid", BRAID) for word in container["command"]]
        log = self.work / f"{volume}-{kind}.log"
        with open(log, "w") as output:
            process = subprocess.Popen(command, env=self.environment(container, node, volume), stdout=output, stderr=output)
        self.cleanup.enter_context(process)
        self.cleanup.callback(process.kill)
        return process, log.read_text

    def restore(self, node, volume=None):
        return self.start("initContainers", node, volume or f"new-{node}")

    @contextlib.contextmanager
    def running(self, prefix, nodes):
        containers = [self.start("containers", node, f"{prefix}-{node}") for node in nodes]
        for container in containers:
            await_output(container, "braid ready")
        yield
        for process, _ in containers:
            process.terminate()
        for process, _ in containers:
            process.wait()


def await_output(container, text):
    process, output = container
    wait_for(text, lambda: process.poll() is not None or text in output())
    assert text in output(), output()


def assert_exits(container, status, text):
    process, output = container
    assert process.wait(timeout=900) == status and text in output(), output()


def braid(arguments, lines=""):
    return run(BRAID, *arguments.split(), f"--bootstrap={address(1)}:9092", input=lines).stdout


def main():
    with contextlib.ExitStack() as cleanup:
        work = Path(cleanup.enter_context(tempfile.TemporaryDirectory(prefix="braid-restore.")))
        (work / "store").mkdir()
        (work / "hosts").write_text("127.0.0.1 localhost\n" + "".join(f"{address(n)} braid-{n}.braid-nodes braid-{n}.braid-nodes.default.svc\n" for n in NODES))
        os.environ.update(BRAID_CDS="off", BRAID_JVM_OPTS=f"-Djdk.net.hosts.file={work}/hosts -XX:TieredStopAtLevel=1")

        source = Release(work, cleanup, "--set=replicas=1,controllers=1")
        assert_exits(source.restore(1, "old-1"), 0, "")
        with source.running("old", [1]):
            braid("topics create orders --partitions 1")
            braid("produce orders", "saved\n")
            point = re.search(r"point=(\S+)", braid("backup create"))[1]
            braid("produce orders", "after the point\n")
            braid("backup create")

        release = Release(work, cleanup, f"--set-string=restore.from=file://{work}/store,restore.point={point},restore.clusterId=new")
        assert_exits(release.restore(1, "old-1"), 1, "contains the data of a node")
        print("ok: the data of another cluster is kept")

        first, second = release.restore(1), release.restore(2)
        for container in first, second:
            await_output(container, "waiting until node 3 is restored")
        first[0].kill()
        first[0].wait()
        for container in release.restore(1), second, release.restore(3):
            assert_exits(container, 0, f"cluster=new point={point}")
        print("ok: no pod starts until all are restored, and a killed restore resumes")

        with release.running("new", NODES):
            braid("produce orders", "new\n")
        for node in NODES:
            assert_exits(release.restore(node), 0, "already restored")
        with release.running("new", NODES):
            assert braid("consume orders --from-beginning --exit-at-end") == "saved\nnew\n"
        print("ok: restarted pods keep the restored records and the new ones")


if __name__ == "__main__":
    main()
