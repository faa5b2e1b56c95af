"""Validates the objects in deploy/kubernetes against the Kubernetes schemas and against each other.

    check.py DIRECTORY

Then tests the checks themselves by injecting mistakes, each of which must be detected.
"""

import copy
import pathlib
import re
import sys

import kubernetes_validate
import yaml

VERSIONS = ["1.29", "1.32", "1.35"]
NAME = {"app.kubernetes.io/name": "braid"}


def load(directory):
    objects = {}
    for file in sorted(pathlib.Path(directory).rglob("*.yaml")):
        for item in yaml.safe_load_all(file.read_text()):
            objects[f"{item['kind']}/{item['metadata']['name']}"] = item
    return objects


def schema_problems(objects):
    for version in VERSIONS:
        for name, item in objects.items():
            if version == "1.29" and item["kind"].startswith("ValidatingAdmissionPolicy"):
                continue
            try:
                kubernetes_validate.validate(item, version, strict=True)
            except kubernetes_validate.ValidationError as e:
                yield f"{name}, Kubernetes {version}: {e.message} at {'.'.join(map(str, e.path))}"


def includes(labels, selector):
    return selector.items() <= labels.items()


def reference_problems(objects):
    """Checks that names and labels match across objects, which the schemas cannot do."""
    pods = objects["StatefulSet/braid"]["spec"]["template"]
    labels = pods["metadata"]["labels"]
    container = pods["spec"]["containers"][0]
    ports = {port["name"]: port["containerPort"] for port in container["ports"]}
    selectors = {
        "StatefulSet/braid": objects["StatefulSet/braid"]["spec"]["selector"]["matchLabels"],
        "PodDisruptionBudget/braid": objects["PodDisruptionBudget/braid"]["spec"]["selector"]["matchLabels"],
    }
    for name, item in objects.items():
        if item["kind"] == "Service":
            selectors[name] = item["spec"]["selector"]
            for port in item["spec"]["ports"]:
                if ports.get(port["targetPort"]) != port["port"]:
                    yield f"{name}: port {port['name']} does not match a container port"
    for term in pods["spec"]["affinity"]["podAntiAffinity"]["requiredDuringSchedulingIgnoredDuringExecution"]:
        selectors["podAntiAffinity"] = term["labelSelector"]["matchLabels"]
    for name, selector in selectors.items():
        if not includes(labels, selector):
            yield f"{name}: its selector does not select the pods"
    for probe in ["readinessProbe", "livenessProbe"]:
        if container[probe]["httpGet"]["port"] not in ports:
            yield f"{probe}: unknown port {container[probe]['httpGet']['port']}"
    headless = objects["StatefulSet/braid"]["spec"]["serviceName"]
    if objects.get(f"Service/{headless}", {}).get("spec", {}).get("clusterIP") != "None":
        yield f"serviceName {headless} is not a headless service"
    maps = [source["configMapRef"]["name"] for source in container["envFrom"]]
    variables = {}
    for name in maps:
        if f"ConfigMap/{name}" not in objects:
            yield f"no ConfigMap {name}"
        else:
            variables |= objects[f"ConfigMap/{name}"]["data"]
    for name in [key for key, item in objects.items() if item["kind"] == "ConfigMap"]:
        if name.removeprefix("ConfigMap/") not in maps:
            yield f"{name}: not used by any pod"
    for variable in container["env"]:
        for used in re.findall(r"\$\((\w+)\)", variable.get("value", "")):
            if used not in variables and used not in [v["name"] for v in container["env"]]:
                yield f"{variable['name']}: no variable {used}"
    mounted = {mount["mountPath"] for mount in container["volumeMounts"]}
    for name, value in variables.items():
        if name.endswith("_FILE") and str(pathlib.PurePath(value).parent) not in mounted:
            yield f"{name}: no mounted volume contains {value}"
    volumes = {v["name"] for v in pods["spec"].get("volumes", [])}
    volumes |= {v["metadata"]["name"] for v in objects["StatefulSet/braid"]["spec"]["volumeClaimTemplates"]}
    for mount in container["volumeMounts"]:
        if mount["name"] not in volumes:
            yield f"no volume {mount['name']}"
    voters = objects["ConfigMap/braid"]["data"]["BRAID_CONTROLLER_QUORUM_VOTERS"].split(",")
    spec = objects["StatefulSet/braid"]["spec"]
    first = spec["ordinals"]["start"]
    expected = [f"{i}@braid-{i}.{headless}:{ports['controller']}" for i in range(first, first + spec["replicas"])]
    if voters != expected:
        yield f"the voters {voters} do not match the pods {expected}"


def problems(objects):
    return list(schema_problems(objects)) or list(reference_problems(objects))


def inject_mistakes(objects):
    """Yields copies of the objects with one mistake each."""

    def broken(description, change):
        copied = copy.deepcopy(objects)
        change(copied)
        return description, copied

    def container(o):
        return o["StatefulSet/braid"]["spec"]["template"]["spec"]["containers"][0]

    yield broken("a string instead of a number", lambda o: o["StatefulSet/braid"]["spec"].update(replicas="three"))
    yield broken("a misspelled field", lambda o: container(o).update(readynessProbe={}))
    yield broken("a number in a ConfigMap", lambda o: o["ConfigMap/braid"]["data"].update(BRAID_NODE_ID=1))
    yield broken("a missing field", lambda o: o["Service/braid"]["spec"]["ports"][0].pop("port") and
                 o["Service/braid"]["spec"]["ports"][0].pop("targetPort"))
    yield broken("a selector that matches no pod", lambda o: o["PodDisruptionBudget/braid"]["spec"]["selector"].update(
        matchLabels={"app": "braid"}))
    yield broken("a pod that is not a voter", lambda o: o["StatefulSet/braid"]["spec"].update(replicas=5))
    yield broken("an unused ConfigMap", lambda o: container(o)["envFrom"].pop())
    yield broken("an undefined variable", lambda o: o["ConfigMap/braid"]["data"].pop("CLIENT_PROTOCOL") and
                 o["ConfigMap/braid-secure"]["data"].pop("CLIENT_PROTOCOL"))
    yield broken("keys that are not mounted", lambda o: container(o)["volumeMounts"][1].update(mountPath="/etc/keys"))
    yield broken("an undefined volume", lambda o: container(o)["volumeMounts"][0].update(name="dta"))


def find_problems(objects):
    try:
        return problems(objects)
    except KeyError as e:
        return [f"missing key {e}"]


def main(directory):
    objects = load(directory)
    all_problems = find_problems(objects)
    for problem in all_problems:
        print(f"kubernetes: {problem}")
    if all_problems:
        return 1
    for description, mutated in inject_mistakes(objects):
        if not find_problems(mutated):
            print(f"kubernetes: an injected mistake was not detected: {description}")
            return 1
    print(f"ok: {len(objects)} Kubernetes objects are valid in {', '.join(VERSIONS)}")
    return 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1]))
