"""A substitute for the kubelet, which needs more privileges than a test machine may have. Supports only the fields that the chart uses,
and skips the init container, which restore_test.py covers."""

import base64
import os
import re
import subprocess
import time

from control_plane import run

LABEL = "--label=io.braid.test=chart"
# Docker networks. Clients in the outer one can resolve only the gateway's name.
INSIDE, OUTSIDE = "braid-chart-inside", "braid-chart-outside"
GATEWAY = "gateway.test"


def http_get(container, port, path):
    script = f"exec 3<> /dev/tcp/127.0.0.1/{port} && printf 'GET {path} HTTP/1.0\\r\\n\\r\\n' >&3 && timeout 30 cat <&3"
    return run("docker", "exec", container, "bash", "-c", script, check=False).stdout


class Kubelet:
    """Runs each scheduled pod as a container that is named after its uid, and reports when its readiness probe first succeeds."""

    def __init__(self, api, work):
        self.api = api
        self.work = work
        self.processes = {}
        self.ready = {}  # containers by pod name
        self.events = []

    def sync(self):
        for pod in self.api.request("GET", "pods")["items"]:
            name, uid = pod["metadata"]["name"], pod["metadata"]["uid"]
            if "deletionTimestamp" in pod["metadata"]:
                self.stop(pod, name, uid)
            elif uid in self.processes:
                assert self.processes[uid].poll() is None, f"{name} has exited"
                if name not in self.ready and self.probe(pod, "readinessProbe"):
                    assert self.probe(pod, "livenessProbe"), f"{name} is ready but not live"
                    condition = {"type": "Ready", "status": "True", "lastTransitionTime": time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime())}
                    self.api.request("PATCH", f"pods/{name}/status", {"status": {"phase": "Running", "conditions": [condition]}})
                    self.ready[name] = uid
                    self.events.append(f"{name} ready")
            elif "nodeName" in pod["spec"]:
                self.start(pod, name, uid)

    def probe(self, pod, kind):
        (container,) = pod["spec"]["containers"]
        target = container[kind]["httpGet"]
        port = next(port["containerPort"] for port in container["ports"] if port["name"] == target["port"])
        return re.match(r"HTTP/\S+ 200", http_get(pod["metadata"]["uid"], port, target["path"]))

    def start(self, pod, name, uid):
        spec = pod["spec"]
        (container,) = spec["containers"]
        host = f"{spec['hostname']}.{spec['subdomain']}"
        run("docker", "create", LABEL, f"--name={uid}", f"--hostname={name}", f"--network={INSIDE}",
            *[f"--network-alias={alias}{domain}" for alias in (host, pod["metadata"]["labels"]["app.kubernetes.io/name"]) for domain in ("", ".default.svc")],
            "--user={runAsUser}:{runAsGroup}".format(**spec["securityContext"]), f"--memory={container['resources']['limits']['memory']}B",
            "--read-only", "--cap-drop=ALL", "--security-opt=no-new-privileges", "--no-healthcheck",
            *[f"--env={key}={value}" for key, value in self.environment(pod, container).items()],
            *[f"--volume={self.volume(pod, mount['name'])}:{mount['mountPath']}:{'ro' if mount.get('readOnly') else 'rw'}"
              for mount in container["volumeMounts"]],
            "--entrypoint=", container["image"], *container["command"])
        run("docker", "network", "connect", f"--alias={GATEWAY}", OUTSIDE, uid)
        with open(self.work / f"{name}.log", "a") as log:
            self.processes[uid] = subprocess.Popen(["docker", "start", "--attach", uid], stdout=log, stderr=log)

    def stop(self, pod, name, uid):
        run("docker", "stop", "-t", str(pod["spec"]["terminationGracePeriodSeconds"]), uid)
        status = self.processes.pop(uid).wait()
        assert status in (0, 143), f"{name} stopped with status {status}"
        self.api.request("DELETE", f"pods/{name}", {"gracePeriodSeconds": 0})
        self.ready.pop(name, None)
        self.events.append(f"{name} stopped")

    def data(self, path, reference):
        data = self.api.request("GET", path, allow=[404] if reference.get("optional") else []).get("data", {})
        return {key: base64.b64decode(value).decode() for key, value in data.items()} if path.startswith("secrets/") else data

    def environment(self, pod, container):
        fields = {f"metadata.{key}": value for key, value in pod["metadata"].items()}
        fields |= {f"metadata.labels['{key}']": value for key, value in pod["metadata"]["labels"].items()}
        variables = {}
        for source in container["envFrom"]:
            variables |= self.data(f"configmaps/{source['configMapRef']['name']}", source["configMapRef"])
        for variable in container["env"]:
            if "value" in variable:
                value = re.sub(r"\$\((\w+)\)", lambda match: variables[match[1]], variable["value"])
            elif secret := variable["valueFrom"].get("secretKeyRef"):
                value = self.data(f"secrets/{secret['name']}", secret)[secret["key"]]
            else:
                value = fields.get(variable["valueFrom"]["fieldRef"]["fieldPath"], "")
            variables[variable["name"]] = value
        return variables

    def volume(self, pod, name):
        """Returns a directory that, as in Kubernetes, belongs to root and the pod's fsGroup."""
        volume = next(volume for volume in pod["spec"]["volumes"] if volume["name"] == name)
        path = self.work / volume.get("persistentVolumeClaim", {}).get("claimName", f"{pod['metadata']['uid']}-{name}")
        path.mkdir(exist_ok=True)
        os.chown(path, 0, pod["spec"]["securityContext"]["fsGroup"])
        path.chmod(0o2775)
        if secret := volume.get("secret"):
            for file, content in self.data(f"secrets/{secret['secretName']}", secret).items():
                (path / file).write_text(content)
                (path / file).chmod(secret["defaultMode"])
        elif "persistentVolumeClaim" in volume:
            (path / "lost+found").mkdir(exist_ok=True)
        return path
