"""A stand-in for the kubelet that runs pods as local processes, without privileges.

cluster.sh starts it; deploy/README.md says what it covers. All of its children stay in its process group, so that
`cluster.sh down` finds them even after the stand-in was killed.
"""
