// The keys and values of a Kubernetes cluster, made from a seed.
//
// The objects imitate the protobuf objects that kube-apiserver stores. They repeat field names, the replicas of a
// deployment share most of their bytes, and each object has random IDs of its own. Nothing is stored per object.

package main

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"strings"
	"time"
)

type resource int

const (
	pod resource = iota
	nodeLease
	event
)

const (
	deployments = 256
	magic       = "k8s\x00"
	headerBytes = len(magic) + 8 // and the stamp
	idSpacing   = 400            // bytes from one random ID in a value to the next
)

var fieldNames = strings.Fields(`metadata annotations labels name namespace generateName ownerReferences uid spec
	containers image imagePullPolicy IfNotPresent ports containerPort protocol TCP env value valueFrom fieldRef resources
	limits requests cpu memory volumeMounts mountPath readOnly volumes configMap defaultMode livenessProbe readinessProbe
	httpGet path port scheme failureThreshold periodSeconds timeoutSeconds terminationMessagePath
	terminationMessagePolicy securityContext dnsPolicy ClusterFirst restartPolicy Always schedulerName default-scheduler
	serviceAccountName tolerations NoExecute Exists status conditions lastProbeTime lastTransitionTime type True Ready
	Initialized ContainersReady PodScheduled containerStatuses hostIP podIP phase Running startTime kubelet
	kube-controller-manager FieldsV1 Update app.kubernetes.io node.kubernetes.io pod-template-hash`)

func (r resource) prefix() string {
	return [...]string{"/registry/pods/", "/registry/leases/", "/registry/events/"}[r]
}

// random is the generator splitmix64, which is cheap to seed for each object.
type random uint64

func (r *random) draw() uint64 {
	*r += 0x9E3779B97F4A7C15
	z := uint64(*r)
	z = (z ^ z>>30) * 0xBF58476D1CE4E5B9
	z = (z ^ z>>27) * 0x94D049BB133111EB
	return z ^ z>>31
}

func (r *random) below(limit int) int { return int(r.draw() % uint64(limit)) }

// combine gives different results for different values of second.
func combine(first, second uint64) uint64 {
	state := random(first)
	state = random(state.draw() ^ second)
	return state.draw()
}

func fillHex(text []byte, seed uint64) []byte {
	state, bits := random(seed), uint64(0)
	for i := range text {
		if i%16 == 0 {
			bits = state.draw()
		}
		text[i] = "0123456789abcdef"[bits&15]
		bits >>= 4
	}
	return text
}

// makeTemplate returns what the replicas of one deployment have in common.
func makeTemplate(size int, state random) []byte {
	text := append([]byte(magic), make([]byte, 8)...)
	for len(text) < size {
		choice := state.below(100)
		word := []byte(fieldNames[state.below(len(fieldNames))])
		switch {
		case choice < 15 && len(text) > 200: // a repeated structure, such as another container
			length := 30 + state.below(70)
			at := state.below(len(text) - length)
			text = append(text, text[at:at+length]...)
		case choice < 50: // managedFields
			text = fmt.Appendf(text, `"f:%s":{},`, word)
		default:
			if choice >= 95 {
				word = fillHex(make([]byte, 10), state.draw())
			}
			tag := byte((1+state.below(8))<<3 | 2)
			text = append(append(text, tag, byte(len(word))), word...)
		}
	}
	return text[:size]
}

type workload struct {
	*options
	templates [3][][]byte // by resource and deployment
}

func newWorkload(o *options) *workload {
	w, state := &workload{options: o}, random(o.seed)
	for r, size := range []int{o.podBytes, o.leaseBytes, o.eventBytes} {
		for range [...]int{deployments, 1, deployments}[r] {
			w.templates[r] = append(w.templates[r], makeTemplate(size, random(state.draw())))
		}
	}
	return w
}

func (w *workload) namespacePrefix(r resource, number int) string {
	if r == nodeLease {
		return r.prefix() + "kube-node-lease/"
	}
	return fmt.Sprintf("%steam-%d/", r.prefix(), number%((w.pods-1)/w.namespacePods+1))
}

func (w *workload) deploymentOf(number int) int {
	return int(combine(^w.seed, uint64(number)) % deployments)
}

func (w *workload) key(r resource, number int) string {
	id := fillHex(make([]byte, 16), combine(w.seed, uint64(number)))
	if r == nodeLease {
		return fmt.Sprintf("%snode-%s", w.namespacePrefix(r, number), id)
	}
	return fmt.Sprintf("%sservice-%d-%s", w.namespacePrefix(r, number), w.deploymentOf(number), id)
}

// value contains the stamp, and some of its IDs depend on it, as if the status had changed.
func (w *workload) value(r resource, number int, stamp time.Duration) []byte {
	value := bytes.Clone(w.templates[r][w.deploymentOf(number)%len(w.templates[r])])
	binary.LittleEndian.PutUint64(value[len(magic):], uint64(stamp))
	object := combine(w.seed+uint64(r), uint64(number))
	for at, id := headerBytes, uint64(0); at < len(value); at, id = at+idSpacing, id+1 {
		version := uint64(0)
		if id%4 == 1 {
			version = uint64(stamp)
		}
		fillHex(value[at:min(at+idSpacing*w.uniquePercent/100, len(value))], combine(combine(object, id), version))
	}
	return value
}

func stampOf(value []byte) time.Duration {
	return time.Duration(binary.LittleEndian.Uint64(value[len(magic):]))
}
