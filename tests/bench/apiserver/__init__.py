"""A real kube-apiserver with kwok: its processes, its load, and the verification of its watches."""
