"""One pod's lifecycle: runs its containers in order, reports its status, and completes its deletion."""

import math
import shutil
import threading
import time

from .api import REQUEST_ERRORS, Cluster, Json, key_of, log, timestamp
from .container import Container
from .sandbox import ConfigError, Sandbox

SYNC_SECONDS = 0.2
VOLUME_SYNC_SECONDS = 2
FINAL_PHASES = ("Succeeded", "Failed")


class PodWorker:
    """Its thread runs until the pod has left the API server and its processes have exited."""

    def __init__(self, cluster: Cluster, pod: Json, ip: str) -> None:
        self.thread = threading.Thread(target=self._run, daemon=True)
        spec = pod["spec"]
        self.sandbox = Sandbox(cluster, pod, ip)
        self._cluster, self._key, self._uid = cluster, key_of(pod), pod["metadata"]["uid"]
        self._path = "namespaces/{}/pods/{}".format(*self._key)
        policy, grace_seconds = spec["restartPolicy"], spec["terminationGracePeriodSeconds"]
        self._grace_seconds = grace_seconds
        init_policy = "Never" if policy == "Never" else "OnFailure"
        self._init = [Container(self.sandbox, c, init_policy, grace_seconds) for c in spec.get("initContainers", [])]
        self._main = [Container(self.sandbox, c, policy, grace_seconds) for c in spec["containers"]]
        self.containers = self._init + self._main
        self._start_time = pod["status"].get("startTime", timestamp())
        self._deadline = time.monotonic() + spec.get("activeDeadlineSeconds", math.inf)
        self._volumes_at = 0.0
        self._conditions: dict[str, Json] = {}
        self._reported: Json = pod["status"]

    def _run(self) -> None:
        while (pod := self._cluster.pods.objects.get(self._key)) and pod["metadata"]["uid"] == self._uid:
            try:
                self._sync(pod["metadata"].get("deletionGracePeriodSeconds"))
            except (ConfigError, *REQUEST_ERRORS) as error:
                log.warning("%s: %s", self._path, error)
            time.sleep(SYNC_SECONDS)
        for container in self.containers:  # after a forced deletion
            if container.process:
                container.process.kill()
                container.process.wait()
        shutil.rmtree(self.sandbox.directory, ignore_errors=True)

    def _sync(self, deletion_grace_seconds: int | None) -> None:
        if self._reported["phase"] in FINAL_PHASES:
            if deletion_grace_seconds:  # with 0, only a finalizer can be holding the pod
                options = {"gracePeriodSeconds": 0, "preconditions": {"uid": self._uid}}
                self._cluster.client.call("DELETE", self._path, options)
        elif deletion_grace_seconds is not None:
            self._stop(deletion_grace_seconds, {})
        elif time.monotonic() > self._deadline:
            self._stop(self._grace_seconds, {"reason": "DeadlineExceeded", "message": "the pod exceeded its deadline"})
        else:
            pending = [container for container in self._init if container.exit_code != 0]
            for container in pending[:1] or self._main:
                container.sync()
            self._report(self._status(stopping=False))
            if self._has_processes() and time.monotonic() >= self._volumes_at:
                self._volumes_at = time.monotonic() + VOLUME_SYNC_SECONDS
                self.sandbox.sync_volumes()

    def _stop(self, grace_seconds: int, cause: Json) -> None:
        for container in self.containers:
            container.stop(grace_seconds)
        self._report(self._status(stopping=True) | cause)

    def _has_processes(self) -> bool:
        return any(container.process for container in self.containers)

    def _phase(self, stopping: bool) -> str:
        codes = {container.exit_code for container in self._main}
        if codes == {0}:
            return "Succeeded"
        if None not in codes or any(c.exit_code for c in self._init) or (stopping and not self._has_processes()):
            return "Failed"
        return "Running" if any(c.process for c in self._main) else str(self._reported["phase"])

    def _status(self, stopping: bool) -> Json:
        initialized = all(container.exit_code == 0 for container in self._init)
        ready = all(container.ready for container in self._main)
        for kind, value in ("Initialized", initialized), ("ContainersReady", ready), ("Ready", ready):
            if self._conditions.get(kind, {}).get("status") != str(value):
                self._conditions[kind] = {"type": kind, "status": str(value), "lastTransitionTime": timestamp()}
        waiting = {} if initialized else {"state": {"waiting": {"reason": "PodInitializing"}}}
        return {
            "phase": self._phase(stopping),
            "podIP": self.sandbox.ip,
            "startTime": self._start_time,
            "conditions": list(self._conditions.values()),
            "initContainerStatuses": [container.status() for container in self._init],
            "containerStatuses": [container.status() | waiting for container in self._main],
        }

    def _report(self, status: Json) -> None:
        if status != self._reported:
            # The UID makes the patch fail if a new pod has taken the name.
            patch = {"metadata": {"uid": self._uid}, "status": status}
            self._cluster.client.call("PATCH", f"{self._path}/status", patch)
            self._reported = status
