"""Tests the objects that the Helm chart renders, and the values that it rejects. run.sh runs it in the repository's root."""

import json
import re
import subprocess
import unittest
from pathlib import Path
from xml.etree import ElementTree

import check
import yaml

CHART = "deploy/helm/braid"
RESTORE = "--set=objectStorage.url=s3://new,restore.from=s3://old,restore.point=p1,restore.clusterId=prod-2"
FEATURES = "--values=tests/kubernetes/values.yaml"


def helm(*arguments):
    return subprocess.run(["helm", arguments[0], "--kube-version=1.35.0", *arguments[1:]], capture_output=True, text=True)


def render(*options, release="braid"):
    result = helm("template", release, CHART, *options)
    assert result.returncode == 0, result.stderr
    return {f"{item['kind']}/{item['metadata']['name']}": item for item in yaml.safe_load_all(result.stdout) if item}


def pod(objects):
    return objects["StatefulSet/braid"]["spec"]["template"]


class ChartTest(unittest.TestCase):
    def test_chart_passes_lint_and_has_the_projects_version(self):
        result = helm("lint", "--strict", CHART, FEATURES)
        self.assertEqual(result.returncode, 0, result.stdout)
        chart = yaml.safe_load(Path(CHART, "Chart.yaml").read_text())
        self.assertEqual({chart["version"], chart["appVersion"]}, {ElementTree.parse("pom.xml").findtext("{*}version")})

    def test_all_features_render_valid_objects(self):
        objects = render(
            FEATURES,
            "--set=controllers=5,replicas=5,monitoring.dashboards=false,persistence.storageClass=fast,image.pullSecrets={registry}",
            "--set=serviceAccountName=s3,priorityClassName=high,nodeSelector.disk=ssd,tolerations[0].key=braid,podAnnotations.team=data",
            "--set=extraVolumes[0].name=ca,extraVolumes[0].secret.secretName=ca,extraVolumeMounts[0].name=ca,extraVolumeMounts[0].mountPath=/ca",
            "--set=gateway.annotations.team=data,gateway.loadBalancerSourceRanges={192.0.2.0/24}",
        )
        self.assertEqual(check.problems(objects), [])
        self.assertLessEqual({"serviceAccountName", "priorityClassName", "nodeSelector", "tolerations", "imagePullSecrets"}, set(pod(objects)["spec"]))

    def test_streams_get_a_service_and_are_not_exposed_without_authentication(self):
        exposed = "--set=streams.enabled=true,streams.type=LoadBalancer"
        self.assertIn("set streams.keysSecret", helm("template", "braid", CHART, exposed).stderr)
        objects = render(exposed, "--set=security.enabled=true,streams.keysSecret=keys,streams.allowedOrigins={https://a.example,https://b.example}")
        self.assertEqual(check.problems(objects), [])
        self.assertEqual(objects["Service/braid-streams"]["spec"]["type"], "LoadBalancer")
        self.assertEqual(objects["ConfigMap/braid"]["data"]["BRAID_STREAM_ALLOWED_ORIGINS"], "https://a.example,https://b.example")
        self.assertEqual(objects["ConfigMap/braid-secure"]["data"]["BRAID_LISTENER_SECURITY_PROTOCOL_MAP"], "ADMIN:SSL,STREAM:SSL")
        self.assertNotIn("Service/braid-streams", render("--set=streams=null"))

    def test_mqtt_gets_a_service_and_is_not_exposed_without_authentication(self):
        exposed = "--set=mqtt.enabled=true,mqtt.type=LoadBalancer"
        self.assertIn("set security.enabled or streams.keysSecret", helm("template", "braid", CHART, exposed).stderr)
        self.assertIn("needs an MQTT listener with TLS", helm("template", "braid", CHART, "--set=mqtt.enabled=true,mqtt.deviceCaSecret=ca").stderr)
        objects = render(exposed, "--set=security.enabled=true,mqtt.deviceCaSecret=ca")
        self.assertEqual(check.problems(objects), [])
        self.assertEqual(objects["Service/braid-mqtt"]["spec"]["ports"][0]["port"], 8883)
        self.assertEqual(objects["ConfigMap/braid"]["data"]["BRAID_LISTENER_NAME_MQTT_SSL_TRUSTSTORE_LOCATION"], "/etc/braid-mqtt/ca.crt")
        self.assertEqual(objects["ConfigMap/braid-secure"]["data"]["BRAID_LISTENER_SECURITY_PROTOCOL_MAP"], "ADMIN:SSL,MQTT:SSL")
        objects = render(exposed, "--set=streams.keysSecret=keys")
        self.assertEqual(objects["ConfigMap/braid"]["data"]["BRAID_MQTT_LISTENER"], "0.0.0.0:1883")
        self.assertIn("BRAID_STREAM_TOKEN_KEYS_FILE", objects["ConfigMap/braid"]["data"])
        self.assertNotIn("Service/braid-mqtt", render("--set=mqtt=null"))

    def test_values_of_the_guide_enable_every_feature(self):
        values = Path("docs/guides/deploy.md").read_text().partition("```yaml")[2].partition("```")[0]
        objects = render(*[f"--set-json={key}={json.dumps(value)}" for key, value in yaml.safe_load(values).items()])
        self.assertLessEqual({"ConfigMap/braid-secure", "Service/braid-gateway", "PodMonitor/braid"}, set(objects))

    def test_config_overrides_the_defaults_and_keeps_its_notation(self):
        objects = render(FEATURES, '--set-json=config={"min.insync.replicas": 3, "listener.name.sasl_ssl.scram-sha-256.x": "a: b"}')
        variables = objects["ConfigMap/braid"]["data"] | objects["ConfigMap/braid-secure"]["data"]
        self.assertEqual(variables["BRAID_MIN_INSYNC_REPLICAS"], "3")
        self.assertEqual(variables["BRAID_LISTENER_NAME_SASL__SSL_SCRAM___SHA___256_X"], "a: b")
        objects = render(FEATURES)
        variables = objects["ConfigMap/braid"]["data"] | objects["ConfigMap/braid-secure"]["data"]
        self.assertEqual(variables["BRAID_LOG_RETENTION_MS"], "864000000")
        self.assertEqual(variables["BRAID_AUTO_CREATE_TOPICS_ENABLE"], "false")
        self.assertEqual(variables["BRAID_SUPER_USERS"], "User:admin;User:operator")

    def test_pods_restart_for_a_new_configuration_but_not_for_a_new_broker(self):
        original = pod(render())
        self.assertNotEqual(pod(render("--set=config.flush=group")), original)
        self.assertEqual(pod(render("--set=replicas=5")), original)

    def test_restore_changes_no_pod_and_gives_all_the_same_options(self):
        objects = render(RESTORE, "--set=replicas=4,restore.partial=true")
        self.assertEqual(pod(objects), pod(render("--set=objectStorage.url=s3://new,replicas=4")))
        options = objects["ConfigMap/braid-restore"]["data"]["options"].split("\n")
        self.assertEqual(options, ["--from=s3://old", "--point=p1", "--cluster-id=prod-2", "--brokers=1,2,3,4", "--partial"])

    def test_memory_that_fits_the_limit_is_accepted(self):
        render("--set=resources.limits.memory=2368Mi")
        render("--set=heap=4g,upgrade.skipChecks={memory}")
        (container,) = pod(render("--set=heap=2g,directMemory=640m"))["spec"]["containers"]
        self.assertIn("-XX:MaxDirectMemorySize=640m", container["command"][-1])
        self.assertIn("adds up to 2,368 MiB", " ".join(Path("docs/guides/sizing.md").read_text().split()))

    def test_every_deployment_allows_the_same_time_to_stop(self):
        seconds = re.search(r"TimeoutStopSec=(\d+)", Path("deploy/systemd/braid.service").read_text())[1]
        self.assertEqual(pod(render())["spec"]["terminationGracePeriodSeconds"], int(seconds))
        self.assertIn(f"stop_grace_period: {seconds}s", Path("docker-compose.yml").read_text())

    def test_rollouts_are_guarded_where_kubernetes_has_admission_policies(self):
        policy = "ValidatingAdmissionPolicy/braid.default.guard.braid.io"
        self.assertIn(policy, render("--kube-version=1.30.0-eks-1"))
        self.assertNotIn(policy, render("--kube-version=1.29.9"))
        self.assertNotIn(policy, render("--set=upgrade.guard=false"))

    def test_releases_share_no_names_or_selectors(self):
        objects = render(FEATURES, "--set=monitoring.dashboards=false", release="orders")
        self.assertNotRegex(json.dumps(objects), r'braid-|io/name": "braid')
        self.assertEqual([name for name in objects if "/orders" not in name], [])

    def test_node_port_is_the_advertised_port(self):
        objects = render("--set=gateway.enabled=true,gateway.allowPlaintext=true,gateway.host=a.test,gateway.type=NodePort,gateway.port=30096")
        self.assertEqual(objects["Service/braid-gateway"]["spec"]["ports"][0]["nodePort"], 30096)
        self.assertIn(",GATEWAY://a.test:30096", json.dumps(pod(objects)))

    def test_monitoring_has_the_projects_rules_and_dashboards(self):
        objects = render(FEATURES, "--set=monitoring.podMonitor=true,monitoring.alerts=true,monitoring.endpoint.interval=5s")
        self.assertEqual(objects["PrometheusRule/braid"]["spec"], yaml.safe_load(Path("deploy/prometheus/alerts.yml").read_text()))
        (endpoint,) = objects["PodMonitor/braid"]["spec"]["podMetricsEndpoints"]
        self.assertEqual((endpoint["interval"], endpoint["scheme"]), ("5s", "https"))
        self.assertEqual(endpoint["basicAuth"]["password"], {"name": "braid-secure", "key": "metrics.password"})
        self.assertEqual(objects["Secret/" + endpoint["basicAuth"]["username"]["name"]]["stringData"], {"username": "metrics"})
        self.assertIn("BRAID_METRICS_PASSWORD_FILE", objects["ConfigMap/braid-secure"]["data"])
        self.assertIn({"targetLabel": "job", "replacement": "braid"}, endpoint["relabelings"])
        dashboards = objects["ConfigMap/braid-dashboards"]["data"]
        self.assertEqual(set(dashboards), {f"braid-{file.name}" for file in Path("deploy/grafana/dashboards").iterdir()})
        for dashboard in dashboards.values():
            self.assertEqual({panel["datasource"]["uid"] for panel in json.loads(dashboard)["panels"] if "datasource" in panel}, {"prometheus"})

    def test_mistakes_are_rejected_by_name(self):
        for setting, message in {
            "replicaCount=5": "replicaCount",
            "security.enable=true": "enable",
            "security.secretName=keys": "set security.enabled",
            "replicas=1": "controllers=3 exceeds replicas=1",
            "heap=1Gi": "heap",
            "heap=1536m": "need 3424Mi, which exceeds resources.limits.memory=3Gi",
            "directMemory=2g": "need 3392Mi",
            "resources.limits.memory=2.2Gi": "need 2368Mi",
            "resources.limits.memory=2400M": "need 2368Mi",
            "resources.limits.memory=2000000000": "need 2368Mi",
            "objectStorage.url=s3://new,restore.from=s3://old,restore.clusterId=a": "also needs restore.point",
            "restore.point=p1": "restore.from is empty",
            "image.repository=braid:latest": "repository",
            "config.log.retention.ms=1": "log",
            "config.listeners=SSL://:1": "config sets listeners",
            "objectStorage.url=bucket": "url",
            "objectStorage.region=us-east-1": "objectStorage.url is empty",
            "gateway.enabled=true": "gateway.host is empty",
            "gateway.enabled=true,gateway.host=a.test": "unsecured",
            "gateway.host=a.test:9096": "host",
        }.items():
            with self.subTest(setting):
                result = helm("template", "braid", CHART, "--set", setting)
                self.assertNotEqual(result.returncode, 0)
                self.assertIn(message, result.stderr.partition("Error:")[2])


if __name__ == "__main__":
    unittest.main()
