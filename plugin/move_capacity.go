package main

import (
	"cmp"
	"context"
	"encoding/json"
	"maps"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	apiresource "k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/apimachinery/pkg/labels"
)

// memberNeeds is the part of a cluster's spec that takes room. Sidecars and the affinities in pod.spec are not counted.
type memberNeeds struct {
	Replicas  int64
	Resources corev1.ResourceRequirements
	Storage   struct {
		Size             apiresource.Quantity
		StorageClassName string
	}
	Scheduling struct {
		AntiAffinity, TopologyKey string
		NodeSelector              map[string]string
		Tolerations               []corev1.Toleration
	}
	Pod struct {
		Spec struct {
			NodeSelector map[string]string
			Tolerations  []corev1.Toleration
		}
	}
}

// checkCapacity covers all members, because only the first one is created before writes end.
func (p *movePlanner) checkCapacity(ctx context.Context, spec map[string]any) {
	var needs memberNeeds
	if text, _ := json.Marshal(spec); !p.succeeded(p.to, json.Unmarshal(text, &needs)) {
		return
	}
	if needs.Replicas == 0 {
		p.problem("The target needs at least one member to take the data over. Set its replicas.")
	}
	p.checkQuotas(ctx, needs, p.checkStorageClass(ctx, needs))
	if !p.ignoreNodes {
		p.checkNodes(ctx, needs)
	}
}

// checkStorageClass returns the class that the volumes get, if that is known.
func (p *movePlanner) checkStorageClass(ctx context.Context, needs memberNeeds) string {
	name := needs.Storage.StorageClassName
	all, err := list[object](ctx, p.to.client, resource{"/apis/storage.k8s.io/v1", "storageclasses", true}, "")
	if !p.mayRead("the StorageClass", err) {
		return name
	}
	for _, one := range all {
		isDefault := one.Metadata.Annotations["storageclass.kubernetes.io/is-default-class"] == "true"
		if one.Metadata.Name == name || (name == "" && isDefault) {
			return one.Metadata.Name
		}
	}
	missing := "default StorageClass"
	if name != "" {
		missing = "StorageClass " + name
	}
	// Kubernetes binds a PVC to an existing volume of its class, even if there is no such StorageClass.
	volumes, err := list[corev1.PersistentVolume](ctx, p.to.client, resource{"/api/v1", "persistentvolumes", true}, "")
	if !p.mayRead("the PersistentVolumes, which must exist because there is no "+missing, err) {
		return name
	}
	volumes = slices.DeleteFunc(volumes, func(one corev1.PersistentVolume) bool { return !p.mayBind(needs, &one) })
	if int64(len(volumes)) < needs.Replicas {
		p.problem("The target has no %s, and PersistentVolumes for %d of %d members. "+
			"Choose a class with --patch '{storage: {storageClassName: NAME}}'.", missing, len(volumes), needs.Replicas)
	}
	return name
}

// mayBind is also true for a volume that the target has already, from an interrupted move or an earlier one.
func (p *movePlanner) mayBind(needs memberNeeds, volume *corev1.PersistentVolume) bool {
	pvc, phase := volume.Spec.ClaimRef, volume.Status.Phase
	return volume.Spec.StorageClassName == needs.Storage.StorageClassName && volume.Spec.Capacity.Storage().Cmp(needs.Storage.Size) >= 0 &&
		(phase == corev1.VolumeAvailable || phase == corev1.VolumeBound) &&
		(pvc == nil || (pvc.Namespace == p.to.namespace && strings.HasPrefix(pvc.Name, p.name+"-")))
}

func (p *movePlanner) checkQuotas(ctx context.Context, needs memberNeeds, class string) {
	all, err := list[corev1.ResourceQuota](ctx, p.to.client, coreResource("resourcequotas"), "")
	if !p.mayRead("the ResourceQuotas", err) {
		return
	}
	one, ofClass := apiresource.MustParse("1"), corev1.ResourceName(class+".storageclass.storage.k8s.io/")
	each := corev1.ResourceList{"pods": one, "count/pods": one, "persistentvolumeclaims": one, "count/persistentvolumeclaims": one,
		ofClass + "persistentvolumeclaims": one, "requests.storage": needs.Storage.Size, ofClass + "requests.storage": needs.Storage.Size}
	for name, amount := range needs.Resources.Requests {
		each[name], each["requests."+name] = amount, amount
	}
	for name, amount := range needs.Resources.Limits {
		each["limits."+name] = amount
	}
	count := needs.Replicas
	if p.target != nil {
		count -= int64(len(p.target.Status.Members))
	}
	for _, quota := range all {
		if len(quota.Spec.Scopes) > 0 || quota.Spec.ScopeSelector != nil {
			p.note("Not checked, because it has scopes: ResourceQuota %s.", quota.Name)
			continue
		}
		for _, name := range slices.Sorted(maps.Keys(quota.Spec.Hard)) {
			needed, left := each[name].DeepCopy(), quota.Spec.Hard[name].DeepCopy()
			needed.Mul(count)
			left.Sub(quota.Status.Used[name])
			if needed.Sign() > 0 && needed.Cmp(left) > 0 {
				p.problem("ResourceQuota %s at the target has %s of %s left, and the members need %s. Raise it.", quota.Name, &left, name, &needed)
			}
		}
	}
}

func (p *movePlanner) checkNodes(ctx context.Context, needs memberNeeds) {
	all, err := list[corev1.Node](ctx, p.to.client, nodes, "")
	if !p.mayRead("the room on the nodes", err) {
		return
	}
	running, err := list[corev1.Pod](ctx, p.to.in(""), pods, "")
	p.mayRead("what other pods request of the nodes", err)
	byNode := map[string][]corev1.Pod{}
	for _, pod := range running {
		// The source's members stop before the second member of the target starts.
		isOwn := pod.Labels["quorate.dev/cluster"] == p.name &&
			(pod.Namespace == p.to.namespace || (p.toContext == "" && pod.Namespace == p.from.namespace))
		if !isOwn && pod.Status.Phase != corev1.PodSucceeded && pod.Status.Phase != corev1.PodFailed {
			byNode[pod.Spec.NodeName] = append(byNode[pod.Spec.NodeName], pod)
		}
	}
	room, domains := int64(0), map[string]bool{}
	for _, node := range all {
		if fitting := needs.fitOn(&node, byNode[node.Name]); fitting > 0 && needs.mayRunOn(&node) {
			room += fitting
			domains[cmp.Or(node.Labels[needs.Scheduling.TopologyKey], node.Name)] = true
		}
	}
	if needs.Scheduling.AntiAffinity == "Required" {
		room = int64(len(domains))
	}
	if room < needs.Replicas {
		p.problem("The target's nodes have room for %d of %d members, given spec.resources and spec.scheduling. "+
			"Add nodes, or use --ignore-nodes if an autoscaler does.", room, needs.Replicas)
	}
}

func (needs memberNeeds) mayRunOn(node *corev1.Node) bool {
	tolerations := slices.Concat(needs.Scheduling.Tolerations, needs.Pod.Spec.Tolerations)
	for _, taint := range node.Spec.Taints { // a node that is not ready has one
		tolerates := func(t corev1.Toleration) bool {
			return (t.Effect == "" || t.Effect == taint.Effect) && (t.Key == "" || t.Key == taint.Key) &&
				(t.Operator == corev1.TolerationOpExists || t.Value == taint.Value)
		}
		if taint.Effect != corev1.TaintEffectPreferNoSchedule && !slices.ContainsFunc(tolerations, tolerates) {
			return false
		}
	}
	selector := labels.SelectorFromSet(labels.Merge(needs.Scheduling.NodeSelector, needs.Pod.Spec.NodeSelector))
	return !node.Spec.Unschedulable && selector.Matches(labels.Set(node.Labels))
}

// fitOn returns how many members fit beside these pods.
func (needs memberNeeds) fitOn(node *corev1.Node, others []corev1.Pod) int64 {
	fitting := node.Status.Allocatable.Pods().Value() - int64(len(others))
	for name, amount := range needs.Resources.Requests {
		free := node.Status.Allocatable[name].DeepCopy()
		for _, pod := range others {
			for _, container := range pod.Spec.Containers {
				free.Sub(container.Resources.Requests[name])
			}
		}
		if amount.Sign() > 0 {
			fitting = min(fitting, free.MilliValue()/amount.MilliValue())
		}
	}
	return fitting
}
