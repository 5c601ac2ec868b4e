// What kube-apiserver knows about the stored objects, and how it writes one.

package main

import (
	"context"
	"encoding/binary"
	"fmt"
	"os"
	"sync"
	"time"

	"go.etcd.io/etcd/api/v3/mvccpb"
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/client/v3/kubernetes"
)

const requestTimeout = time.Minute // that of kube-apiserver

// objects keeps the mod revision of each pod and node lease, in 8 bytes each. A file carries these from one run to the
// next. Without it, the first write to each object is a conflict.
type objects struct {
	*workload
	client     *kubernetes.Client
	mutex      sync.Mutex
	revisions  []int64       // the pods, then the node leases
	shortLived map[int]int64 // the revisions of those pods, by number
}

func newObjects(o *options, client *kubernetes.Client) *objects {
	return &objects{workload: newWorkload(o), client: client, revisions: make([]int64, o.pods+o.nodes), shortLived: map[int]int64{}}
}

func (o *objects) load() error {
	if o.stateFile == "" {
		return nil
	}
	data, err := os.ReadFile(o.stateFile)
	if err != nil {
		return err
	}
	if len(data) != 8*len(o.revisions) {
		return fmt.Errorf("%s was written with other --pods or --nodes", o.stateFile)
	}
	_, err = binary.Decode(data, binary.LittleEndian, o.revisions)
	return err
}

func (o *objects) save() error {
	if o.stateFile == "" {
		return nil
	}
	data, err := binary.Append(nil, binary.LittleEndian, o.revisions)
	if err != nil {
		return err
	}
	return os.WriteFile(o.stateFile, data, 0o644)
}

// learn returns the object's newest known mod revision, which includes the given one.
func (o *objects) learn(r request, revision int64) int64 {
	o.mutex.Lock()
	defer o.mutex.Unlock()
	slot := r.number
	switch {
	case r.resource == event:
		return 0
	case r.resource == nodeLease:
		slot += o.pods
	case r.number >= o.pods:
		o.shortLived[slot] = max(o.shortLived[slot], revision)
		return o.shortLived[slot]
	}
	o.revisions[slot] = max(o.revisions[slot], revision)
	return o.revisions[slot]
}

// write repeats an update or a deletion after a conflict. The revision is 0 if nothing was written: a created object
// existed, or the creation of a deleted one has failed or is late.
func (o *objects) write(r request, lease clientv3.LeaseID) (revision int64, conflicts int, err error) {
	ctx, cancel := context.WithTimeout(context.Background(), requestTimeout)
	defer cancel()
	for expected := o.learn(r, 0); ; conflicts++ {
		response, err := o.commit(ctx, r, expected, lease)
		switch {
		case err != nil:
			return 0, conflicts, err
		case response.Succeeded && r.change != remove:
			o.learn(r, response.Revision)
			return response.Revision, conflicts, nil
		case response.Succeeded && expected != 0:
			o.mutex.Lock()
			delete(o.shortLived, r.number)
			o.mutex.Unlock()
			return response.Revision, conflicts, nil
		case response.Succeeded || r.change == create:
			return 0, conflicts, nil
		}
		expected = modRevision(response.KV)
	}
}

func (o *objects) commit(ctx context.Context, r request, expected int64, lease clientv3.LeaseID) (kubernetes.PutResponse, error) {
	key := o.key(r.resource, r.number)
	if r.change == remove {
		response, err := o.client.Kubernetes.OptimisticDelete(ctx, key, expected, kubernetes.DeleteOptions{GetOnFailure: true})
		return kubernetes.PutResponse(response), err
	}
	return o.client.Kubernetes.OptimisticPut(ctx, key, o.value(r.resource, r.number, r.due), expected,
		kubernetes.PutOptions{GetOnFailure: r.change != create, LeaseID: lease})
}

func modRevision(kv *mvccpb.KeyValue) int64 {
	if kv == nil {
		return 0
	}
	return kv.ModRevision
}

// deleteShortLived leaves exactly the pods that the load has created, as later phases expect.
func (o *objects) deleteShortLived() error {
	ctx, cancel := context.WithTimeout(context.Background(), 10*requestTimeout)
	defer cancel()
	for number := range o.shortLived {
		if _, err := o.client.Delete(ctx, o.key(pod, number)); err != nil {
			return err
		}
	}
	return nil
}
