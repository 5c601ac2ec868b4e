"""The limits that a pod puts on a member: a memory cgroup and a network volume."""
