// Replaces etcd's server module in Kubernetes' storage tests; see ../kubernetes.
module go.etcd.io/etcd/server/v3

go 1.27.0
