"""The variables and files that Kubernetes gives to the containers of a pod."""

import base64
import re
import uuid
from pathlib import Path
from urllib.error import HTTPError

from packages.helm.network import GATEWAY


def expanded(text, variables):
    return re.sub(r"\$\$|\$\((\w+)\)", lambda found: variables.get(found[1], found[0]) if found[1] else "$", text)


def project(folder, files, mode):
    """Replaces all files at once, by the link ..data."""
    version = folder / f"..{uuid.uuid4()}"
    version.mkdir(parents=True)
    for name, content in files.items():
        (version / name).write_bytes(content)
        (version / name).chmod(mode)
        if not (folder / name).is_symlink():
            (folder / name).symlink_to(f"..data/{name}")
    (folder / "..next").symlink_to(version.name)
    (folder / "..next").rename(folder / "..data")


class PodInputs:
    def __init__(self, api, pod, home):
        self.api, self.spec, self.metadata, self.home = api, pod["spec"], pod["metadata"], home
        self.base = f"/api/v1/namespaces/{self.metadata['namespace']}"

    def variables(self, container, machine):
        fields = {"metadata.name": self.metadata["name"], "spec.nodeName": machine, "status.hostIP": GATEWAY}
        variables = {"KUBERNETES_SERVICE_HOST": GATEWAY, "KUBERNETES_SERVICE_PORT": "443"}
        for variable in container.get("env", []):
            match variable.get("valueFrom"):
                case {"fieldRef": {"fieldPath": field}}:
                    value = fields[field]
                case {"secretKeyRef": {"name": name, "key": key}}:
                    value = self.files({"secret": {"secretName": name}})[key].decode()
                case _:
                    value = expanded(variable.get("value", ""), variables)
            variables[variable["name"]] = value
        return variables

    def volumes(self):
        """Brings the volumes up to date, and returns their folders by name."""
        folders = {}
        for volume in self.spec["volumes"]:
            folder = Path(self.home, self.metadata["uid"], volume["name"])
            if claim := volume.get("persistentVolumeClaim"):
                metadata = self.api("GET", f"{self.base}/persistentvolumeclaims/{claim['claimName']}")["metadata"]
                folder = Path(self.home, metadata["uid"])
                (folder / "lost+found").mkdir(0o700, parents=True, exist_ok=True)
            if claim or "emptyDir" in volume:
                folder.mkdir(parents=True, exist_ok=True)
                folder.chmod(0o777)
            else:
                (kind,) = volume.keys() - {"name"}
                project(folder, self.files(volume), volume[kind]["defaultMode"])
            folders[volume["name"]] = str(folder)
        return folders

    def files(self, source):
        match source:
            case {"projected": {"sources": sources}}:
                return {name: content for each in sources for name, content in self.files(each).items()}
            case {"serviceAccountToken": {"path": name}}:
                path = f"{self.base}/serviceaccounts/{self.spec['serviceAccountName']}/token"
                return {name: self.api("POST", path, {"spec": {}})["status"]["token"].encode()}
            case {"secret": secret}:
                return self.keys(f"secrets/{secret['secretName']}", secret, base64.b64decode)
        return self.keys(f"configmaps/{source['configMap']['name']}", source["configMap"], str.encode)

    def keys(self, path, source, decode):
        is_optional = source.get("optional")
        try:
            data = self.api("GET", f"{self.base}/{path}")["data"]
        except HTTPError as error:
            if error.code == 404 and is_optional:
                return {}
            raise
        names = {item["key"]: item["path"] for item in source.get("items", [])} or {key: key for key in data}
        return {name: decode(data[key]) for key, name in names.items() if key in data or not is_optional}
