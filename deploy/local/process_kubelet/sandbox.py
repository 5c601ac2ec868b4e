"""What a pod's processes see: programs, volumes, variables and an address.

Nothing is mounted. A volume is a directory, whose path replaces the mount path in arguments and variables.
"""

import base64
import functools
import json
import os
import re
import shlex
import time
from pathlib import Path

from .api import Cluster, Json, key_of

SERVICE_ACCOUNT = "/var/run/secrets/kubernetes.io/serviceaccount"


class ConfigError(Exception):
    """The pod needs something that is missing or not supported."""


def expand(text: str, variables: dict[str, str]) -> str:
    """Replaces $(NAME) and $$, as Kubernetes does."""
    return re.sub(r"\$\$|\$\(([^)]+)\)", lambda match: variables.get(match[1], match[0]) if match[1] else "$", text)


def translate_paths(text: str, mounts: dict[str, Path]) -> str:
    """Replaces the mount paths with which a path in `text` begins, also in a URL without a host."""
    longest_first = "|".join(map(re.escape, sorted(mounts, key=len, reverse=True)))
    pattern = rf"(?:(?<=://)|(?<![\w./:-]))(?:{longest_first})(?![\w.-])"
    return re.sub(pattern, lambda match: str(mounts[match[0]]), text)


@functools.cache
def name_for_scripts(directory: Path) -> str:
    """Returns a path to the directory that needs no quotes in a shell."""
    if shlex.quote(str(directory)) == str(directory):
        return str(directory)
    return f"/proc/{os.getpid()}/fd/{os.open(directory, os.O_RDONLY)}"


class Sandbox:
    def __init__(self, cluster: Cluster, pod: Json, ip: str) -> None:
        self.ip = ip
        self.directory: Path = cluster.state / "pods" / pod["metadata"]["uid"]
        self.directory.mkdir(parents=True, exist_ok=True)
        self._cluster = cluster
        self._pod: Json = pod | {"status": {"podIP": ip}}
        self._namespace, self._name = key_of(pod)
        self._volumes: dict[str, Path] = {}
        self._tokens: dict[str, tuple[bytes, float]] = {}  # by audience, with the time of renewal

    def sync_volumes(self) -> None:
        """Creates the volumes, and updates the files that come from the API server."""
        for volume in self._pod["spec"].get("volumes", []):
            name = volume["name"]
            if name not in self._volumes:
                self._volumes[name] = self._create_volume(volume)
            if "persistentVolumeClaim" not in volume and "emptyDir" not in volume:
                sources = volume["projected"]["sources"] if "projected" in volume else [volume]
                files = {path: data for source in sources for path, data in self._read_files(source).items()}
                self._write_files(self._volumes[name], files)

    def termination_log(self, container: Json) -> Path:
        return self.directory / f"{container['name']}.termination"

    def prepare(self, container: Json, command: list[str] | None = None) -> tuple[list[str], dict[str, str]]:
        """Returns the arguments and the environment of the container's process, or of `command` in that container."""
        mounts = {container["terminationMessagePath"]: self.termination_log(container)}
        for mount in container.get("volumeMounts", []):
            mounts[mount["mountPath"].rstrip("/")] = self._volumes[mount["name"]] / mount.get("subPath", "")
        variables = self._read_variables(container, mounts)
        if command is None:
            words = container.get("command", ["entrypoint"]) + container.get("args", [])
            command = [expand(translate_paths(word, mounts), variables) for word in words]
        else:
            command = [translate_paths(word, mounts) for word in command]
        image = self._cluster.state / "images" / re.split("[:@]", container["image"].rpartition("/")[2])[0]
        program = image / Path(command[0]).name
        if program.name == "sh":
            state = self._cluster.state
            command = [word.replace(str(state), name_for_scripts(state)) for word in command]
        if not program.is_file():
            raise ConfigError(f"the program {command[0]} of the image {container['image']} needs --pods containers")
        return [str(program), *command[1:]], {"PATH": str(image)} | variables

    def _create_volume(self, volume: Json) -> Path:
        if claim := volume.get("persistentVolumeClaim"):
            call = self._cluster.client.call
            pvc = call("GET", f"namespaces/{self._namespace}/persistentvolumeclaims/{claim['claimName']}")
            spec = call("GET", f"persistentvolumes/{pvc['spec'].get('volumeName')}")["spec"]
            if "local" not in spec:
                raise ConfigError(f"PVC {claim['claimName']} is not bound to a local volume")
            return Path(spec["local"]["path"])
        path: Path = self.directory / "volumes" / volume["name"]
        path.mkdir(parents=True, exist_ok=True)
        return path

    def _write_files(self, directory: Path, files: dict[str, bytes]) -> None:
        old = {str(path.relative_to(directory)): path.read_bytes() for path in directory.rglob("*") if path.is_file()}
        staged = self.directory / "staged"
        for name, data in files.items() - old.items():
            (directory / name).parent.mkdir(parents=True, exist_ok=True)
            staged.write_bytes(data)
            staged.replace(directory / name)
        for name in old.keys() - files.keys():
            (directory / name).unlink()

    def _read_files(self, source: Json) -> dict[str, bytes]:
        if token := source.get("serviceAccountToken"):
            return {token["path"]: self._request_token(token)}
        if fields := source.get("downwardAPI"):
            return {item["path"]: self._read_field(item).encode() for item in fields["items"]}
        if reference := source.get("secret") or source.get("configMap"):
            items = reference.get("items", [])
            data = self._read_data("secret" in source, reference, [item["key"] for item in items])
            return {item["path"]: data[item["key"]] for item in items if item["key"] in data} if items else data
        raise ConfigError(f"the volume {source} needs --pods containers")

    def _read_data(self, is_secret: bool, reference: Json, keys: list[str]) -> dict[str, bytes]:
        """Reads a Secret or ConfigMap, which must exist and have `keys` unless the reference is optional."""
        name = reference.get("secretName") or reference["name"]
        informer = self._cluster.secrets if is_secret else self._cluster.config_maps
        found = informer.objects.get((self._namespace, name), {})
        encoded, plain = ("data", "stringData") if is_secret else ("binaryData", "data")
        data = {key: base64.b64decode(value) for key, value in found.get(encoded, {}).items()}
        data |= {key: value.encode() for key, value in found.get(plain, {}).items()}
        missing = ", ".join(key for key in keys if key not in data)
        if (missing or not found) and not reference.get("optional"):
            problem = f"lacks {missing}" if found else "not found"
            raise ConfigError(f'{"secret" if is_secret else "configmap"} "{name}" {problem}')
        return data

    def _read_field(self, source: Json) -> str:
        section, _, field = source.get("fieldRef", {}).get("fieldPath", "").partition(".")
        value = self._pod.get(section, {}).get(field)
        if not isinstance(value, str):
            raise ConfigError(f"the value {source} needs --pods containers")
        return value

    def _request_token(self, source: Json) -> bytes:
        audience, seconds = source.get("audience", ""), source["expirationSeconds"]
        if audience not in self._tokens or time.time() > self._tokens[audience][1]:
            owner = {"apiVersion": "v1", "kind": "Pod", "name": self._name, "uid": self._pod["metadata"]["uid"]}
            spec = {"audiences": [audience] if audience else [], "expirationSeconds": seconds, "boundObjectRef": owner}
            path = f"namespaces/{self._namespace}/serviceaccounts/{self._pod['spec']['serviceAccountName']}/token"
            token = self._cluster.client.call("POST", path, {"spec": spec})["status"]["token"]
            self._tokens[audience] = token.encode(), time.time() + seconds / 2
        return self._tokens[audience][0]

    def _read_variables(self, container: Json, mounts: dict[str, Path]) -> dict[str, str]:
        variables = {
            "HOSTNAME": self._name,
            "HOME": str(self.directory),
            "TMPDIR": str(mounts.get("/tmp", self.directory)),
            "LD_PRELOAD": "pod_network.so",  # a path would be split at its spaces
            "LD_LIBRARY_PATH": str(self._cluster.state),
            "POD_NETWORK_IP": self.ip,
            "POD_NETWORK_NAMES": str(self._cluster.state / "names"),
            "POD_NETWORK_DOMAIN": f".{self._namespace}.svc.cluster.local",
            "GRPC_DNS_RESOLVER": "native",  # releases up to 0.6 do not call getaddrinfo without it
        }
        if SERVICE_ACCOUNT in mounts:
            variables["KUBECONFIG"] = str(self._write_kubeconfig(mounts[SERVICE_ACCOUNT]))
        for source in container.get("envFrom", []):
            data = self._read_data("secretRef" in source, source.get("secretRef") or source["configMapRef"], [])
            variables |= {source.get("prefix", "") + key: value.decode() for key, value in data.items()}
        for entry in container.get("env", []):
            source = entry.get("valueFrom")
            if source is None:
                variables[entry["name"]] = expand(translate_paths(entry.get("value", ""), mounts), variables)
            elif reference := source.get("secretKeyRef") or source.get("configMapKeyRef"):
                data = self._read_data("secretKeyRef" in source, reference, [reference["key"]])
                if reference["key"] in data:
                    variables[entry["name"]] = data[reference["key"]].decode()
            else:
                variables[entry["name"]] = self._read_field(source)
        return variables

    def _write_kubeconfig(self, account: Path) -> Path:
        """Clients look for the ServiceAccount's token at a fixed path, so a kubeconfig leads them to the real one."""
        server = {"server": self._cluster.client.url, "certificate-authority": str(account / "ca.crt")}
        config = {
            "current-context": "pod",
            "contexts": [{"name": "pod", "context": {"cluster": "pod", "user": "pod", "namespace": self._namespace}}],
            "clusters": [{"name": "pod", "cluster": server}],
            "users": [{"name": "pod", "user": {"tokenFile": str(account / "token")}}],
        }
        path = self.directory / "kubeconfig"
        if not path.exists():
            path.write_text(json.dumps(config))
        return path
