// kube runs the workload of a Kubernetes cluster with etcd's Go client, as kube-apiserver uses it, and prints JSON.
//
// Usage: kube load|steady|list [FLAG...]
package main

import (
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"os"
	"slices"
	"strings"
	"time"

	"go.etcd.io/etcd/client/pkg/v3/transport"
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/client/v3/kubernetes"
	"go.uber.org/zap"
)

type results map[string]any

type options struct {
	endpoints []string
	tls       transport.TLSInfo
	stateFile string

	seed                                            uint64
	pods, nodes, namespacePods                      int
	podBytes, leaseBytes, eventBytes, uniquePercent int

	rates                                  [kinds]float64
	podPercent, leasePercent, churnPercent int
	seconds, compactAt                     float64

	depth, total        int
	page                int64
	keysOnly, countOnly bool
}

func parse(arguments []string) (*options, error) {
	o, flags := &options{}, flag.NewFlagSet("kube", flag.ExitOnError)
	endpoints := flags.String("endpoints", "127.0.0.1:2379", "the members' addresses, separated by commas")
	flags.StringVar(&o.tls.TrustedCAFile, "cacert", "", "connect with TLS, and trust this CA")
	flags.StringVar(&o.tls.CertFile, "cert", "", "the client's certificate")
	flags.StringVar(&o.tls.KeyFile, "key", "", "the client's private key")
	flags.StringVar(&o.stateFile, "state", "", "the file that carries the mod revisions from one command to the next")
	flags.Uint64Var(&o.seed, "seed", 1, "decides the keys, the values and the requests")
	flags.IntVar(&o.pods, "pods", 25000, "number of pods")
	flags.IntVar(&o.nodes, "nodes", 2000, "number of node leases")
	flags.IntVar(&o.namespacePods, "namespace-pods", 500, "pods in a namespace")
	flags.IntVar(&o.podBytes, "pod-size", 6000, "bytes")
	flags.IntVar(&o.leaseBytes, "lease-size", 500, "bytes")
	flags.IntVar(&o.eventBytes, "event-size", 700, "bytes")
	flags.IntVar(&o.uniquePercent, "unique-percent", 10, "share of random IDs in a value")
	flags.Float64Var(&o.rates[write], "writes", 300, "writes a second")
	flags.Float64Var(&o.rates[get], "gets", 75, "linearizable gets of a pod a second")
	flags.Float64Var(&o.rates[list], "lists", 0.4, "lists of one page of a namespace a second")
	flags.Float64Var(&o.rates[keyList], "key-lists", 0.05, "keys-only lists of all events a second")
	flags.IntVar(&o.podPercent, "pod-percent", 40, "share of the writes that go to pods")
	flags.IntVar(&o.leasePercent, "lease-percent", 35, "share of the writes that renew a node lease; the rest create events")
	flags.IntVar(&o.churnPercent, "churn-percent", 25, "share of the pod writes that create or delete a pod")
	flags.Float64Var(&o.seconds, "seconds", 40, "steady: the duration")
	flags.Float64Var(&o.compactAt, "compact-at", -1, "steady: seconds until the compaction; negative means half of the duration")
	flags.IntVar(&o.depth, "depth", 64, "load: requests in flight")
	flags.IntVar(&o.total, "total", 1, "list: number of lists")
	flags.Int64Var(&o.page, "page", 500, "keys in a page of a list; 0 means no limit")
	flags.BoolVar(&o.keysOnly, "keys-only", false, "list: read the keys without their values")
	flags.BoolVar(&o.countOnly, "count-only", false, "list: read only the number of keys")
	_ = flags.Parse(arguments) // exits on an error
	o.endpoints = strings.Split(*endpoints, ",")
	if o.compactAt < 0 {
		o.compactAt = o.seconds / 2
	}
	percents := []int{o.uniquePercent, o.podPercent, o.leasePercent, o.churnPercent, o.podPercent + o.leasePercent}
	switch {
	case flags.NArg() > 0:
		return nil, fmt.Errorf("unknown argument %q", flags.Arg(0))
	case min(o.pods, o.nodes, o.namespacePods, o.depth, o.total) < 1:
		return nil, errors.New("--pods, --nodes, --namespace-pods, --depth and --total must be at least 1")
	case min(o.podBytes, o.leaseBytes, o.eventBytes) < 32:
		return nil, errors.New("an object must have at least 32 bytes")
	case slices.Min(o.rates[:]) < 0 || o.rates[write] == 0:
		return nil, errors.New("--writes must be above 0, and no rate may be negative")
	case slices.Min(percents) < 0 || slices.Max(percents) > 100:
		return nil, errors.New("each share, and --pod-percent plus --lease-percent, must be from 0 to 100")
	}
	return o, nil
}

// connect uses the keep-alive settings of kube-apiserver.
func connect(o *options, endpoints ...string) (*kubernetes.Client, error) {
	config := clientv3.Config{Endpoints: endpoints, DialKeepAliveTime: 30 * time.Second, DialKeepAliveTimeout: 10 * time.Second,
		Logger: zap.NewNop()}
	if o.tls.TrustedCAFile != "" {
		var err error
		if config.TLS, err = o.tls.ClientConfig(); err != nil {
			return nil, err
		}
	}
	return kubernetes.New(config)
}

func run(arguments []string) (results, error) {
	commands := map[string]func(*options, *kubernetes.Client) (results, error){"load": runLoad, "steady": runSteady, "list": runList}
	if len(arguments) == 0 || commands[arguments[0]] == nil {
		return nil, errors.New("usage: kube load|steady|list [FLAG...]; \"kube load --help\" lists the flags")
	}
	o, err := parse(arguments[1:])
	if err != nil {
		return nil, err
	}
	client, err := connect(o, o.endpoints...)
	if err != nil {
		return nil, err
	}
	return commands[arguments[0]](o, client)
}

func main() {
	out, err := run(os.Args[1:])
	if err == nil {
		err = json.NewEncoder(os.Stdout).Encode(out)
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, "error:", err)
		os.Exit(1)
	}
}
