"""Checks Kubernetes manifests against the API's types, and prints what a pod of their StatefulSet would be given.

    manifest.py FILE                 fails on an unknown or missing field, a wrong type, or a selector that finds no pod
    manifest.py FILE NAME=VALUE...   prints the pod's environment; arguments stand for fields, Secrets and ConfigMaps

The types are those of the official Python client, which is generated from the API's OpenAPI description."""
import re
import sys

import yaml
from kubernetes import client

SCALARS = {"str": str, "int": int, "bool": bool, "object": (str, int)}


def check(value, kind, where):
    if kind in SCALARS:
        if not isinstance(value, SCALARS[kind]):
            sys.exit(f"{where}: {value!r} is no {kind}")
    elif match := re.fullmatch(r"list\[(.*)\]", kind):
        if not isinstance(value, list):
            sys.exit(f"{where}: not a list")
        for i, item in enumerate(value):
            check(item, match[1], f"{where}[{i}]")
    elif not isinstance(value, dict):
        sys.exit(f"{where}: not a mapping")
    elif match := re.fullmatch(r"dict\(str, (.*)\)", kind):
        for key, item in value.items():
            check(item, match[1], f"{where}.{key}")
    else:
        model = getattr(client, kind)
        attributes = {field: name for name, field in model.attribute_map.items()}
        for key, item in value.items():
            if key not in attributes:
                sys.exit(f"{where}: unknown field {key}")
            check(item, model.openapi_types[attributes[key]], f"{where}.{key}")
        try:
            model(**{attributes[key]: item for key, item in value.items()})
        except ValueError as error:  # a required field is missing
            sys.exit(f"{where}: {error}")


def check_references(documents, stateful_set):
    labels = stateful_set["spec"]["template"]["metadata"]["labels"]
    for document in documents:
        selector = document["spec"].get("selector") or document["spec"]["podSelector"]
        if not selector.get("matchLabels", selector).items() <= labels.items():
            sys.exit(f"{document['kind']} {document['metadata']['name']} selects no pod")
    headless = [d["metadata"]["name"] for d in documents if d["spec"].get("clusterIP") == "None"]
    if stateful_set["spec"]["serviceName"] not in headless:
        sys.exit("serviceName is no headless Service")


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


def main(path, *arguments):
    with open(path) as file:
        documents = list(yaml.safe_load_all(file))
    for document in documents:
        check(document, "V1" + document["kind"], document["kind"])
    (stateful_set,) = (d for d in documents if d["kind"] == "StatefulSet")
    check_references(documents, stateful_set)
    if arguments:
        (container,) = stateful_set["spec"]["template"]["spec"]["containers"]
        for name, value in environment(container, dict(a.split("=", 1) for a in arguments)).items():
            print(f"{name}={value}")


if __name__ == "__main__":
    main(*sys.argv[1:])
