"""Runs etcd and Kubernetes' API server, scheduler and controllers on the loopback interface."""

import http.client
import json
import os
import secrets
import socket
import ssl
import subprocess
import time


def run(*command, check=True, **options):
    result = subprocess.run(command, capture_output=True, text=True, timeout=900, **options)
    assert not check or result.returncode == 0, f"{command} failed:\n{result.stdout}{result.stderr}"
    return result


def wait_for(description, condition):
    deadline = time.monotonic() + 900
    while not condition():
        assert time.monotonic() < deadline, f"timed out waiting for {description}"
        time.sleep(2)


def free_port():
    with socket.create_server(("127.0.0.1", 0)) as server:
        return server.getsockname()[1]


class ControlPlane:
    """Sets KUBECONFIG for helm and kubectl. The processes stop when the ExitStack closes."""

    def __init__(self, work, cleanup):
        self.work = work
        self.port = free_port()
        self.token = secrets.token_hex()
        key, certificate, config = work / "api.key", work / "api.pem", work / "kubeconfig"
        run("openssl", "req", "-x509", "-newkey", "rsa:2048", "-nodes", "-subj", "/CN=test", "-addext", "subjectAltName=IP:127.0.0.1",
            "-keyout", key, "-out", certificate)
        self.tls = ssl.create_default_context(cafile=certificate)
        (work / "tokens").write_text(f"{self.token},test,test,system:masters\n{self.token}-2,system:kube-controller-manager,manager,system:masters\n")
        config.write_text(json.dumps({
            "clusters": [{"name": "test", "cluster": {"server": f"https://127.0.0.1:{self.port}", "certificate-authority": str(certificate)}}],
            "users": [{"name": "test", "user": {"token": self.token}}],
            "contexts": [{"name": "test", "context": {"cluster": "test", "user": "test", "namespace": "default"}}],
            "current-context": "test",
        }))
        (work / "manager").write_text(config.read_text().replace(self.token, f"{self.token}-2"))
        os.environ.update(KUBECONFIG=str(config), KUBECACHEDIR=str(work / "cache"))
        processes = []

        def start(program, *options):
            with open(work / f"{program}.log", "w") as log:
                processes.append(cleanup.enter_context(subprocess.Popen([program, *options], stdout=log, stderr=log)))
            cleanup.callback(processes[-1].kill)

        def ready():
            assert all(process.poll() is None for process in processes), "a process of the control plane has exited"
            return run("kubectl", "get", "--raw=/readyz", check=False).returncode == 0

        etcd, peer = f"http://127.0.0.1:{free_port()}", f"http://127.0.0.1:{free_port()}"
        start("etcd", f"--data-dir={work}/etcd", "--unsafe-no-fsync", f"--listen-client-urls={etcd}", f"--advertise-client-urls={etcd}",
              f"--listen-peer-urls={peer}", f"--initial-advertise-peer-urls={peer}", f"--initial-cluster=default={peer}")
        start("kube-apiserver", f"--etcd-servers={etcd}", "--bind-address=127.0.0.1", "--advertise-address=127.0.0.1", f"--secure-port={self.port}",
              f"--tls-cert-file={certificate}", f"--tls-private-key-file={key}", f"--token-auth-file={work}/tokens", "--anonymous-auth=false",
              f"--service-account-key-file={key}", f"--service-account-signing-key-file={key}", "--service-account-issuer=test",
              "--endpoint-reconciler-type=none", "--disable-admission-plugins=TaintNodesByCondition",
              "--feature-gates=PodTopologyLabelsAdmission=true")
        wait_for("the API server", ready)
        common = [f"--kubeconfig={work}/manager", "--secure-port=0", "--leader-elect=false"]
        start("kube-scheduler", *common)
        start("kube-controller-manager", *common, "--controllers=statefulset,disruption,serviceaccount,persistentvolume-binder",
              f"--flex-volume-plugin-dir={work}/plugins")

    def log(self, program):
        return (self.work / f"{program}.log").read_text()

    def request(self, method, path, body=None, allow=()):
        """Calls the core API. A relative path is in the default namespace. Fails on an error status that is not allowed."""
        connection = http.client.HTTPSConnection("127.0.0.1", self.port, context=self.tls, timeout=120)
        headers = {"Authorization": f"Bearer {self.token}", "Content-Type": "application/merge-patch+json" if method == "PATCH" else "application/json"}
        connection.request(method, "/api/v1" + (path if path.startswith("/") else f"/namespaces/default/{path}"), body and json.dumps(body), headers)
        response = connection.getresponse()
        result = json.load(response)
        connection.close()
        assert response.status < 300 or response.status in allow, f"{method} {path}: {result}"
        return result
