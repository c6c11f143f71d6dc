"""Prints the environment that a kubelet would give the container of a StatefulSet's pod.

    manifest.py NAME=VALUE... <FILE     the arguments stand for fields of the pod, Secrets and ConfigMaps
"""
import re
import sys

import yaml


def environment(container, given):
    values = {}
    for variable in container["env"]:
        if "value" in variable:
            values[variable["name"]] = re.sub(r"\$\((\w+)\)", lambda m: values[m[1]], variable["value"])
            continue
        (source,) = variable["valueFrom"].values()
        key = source.get("fieldPath") or f"{source['name']}/{source['key']}"
        if key in given or not source.get("optional"):
            values[variable["name"]] = given[key]
    return values


def main(*arguments):
    (stateful_set,) = (d for d in yaml.safe_load_all(sys.stdin) if d["kind"] == "StatefulSet")
    (container,) = stateful_set["spec"]["template"]["spec"]["containers"]
    for name, value in environment(container, dict(a.split("=", 1) for a in arguments)).items():
        print(f"{name}={value}")


if __name__ == "__main__":
    main(*sys.argv[1:])
