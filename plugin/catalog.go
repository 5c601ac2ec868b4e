package main

import (
	"bytes"
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// The protocol is described in operator/controllers/backup/store_listing.h.
const listAnnotation = "quorate.dev/list"

// How many looks the operator has to start the pod.
const listingStartLooks = 45

type storedBackup struct {
	Location    string `json:"location"`
	Created     string `json:"created"`
	Revision    int64  `json:"revision"`
	SizeBytes   int64  `json:"sizeBytes"`
	StoredBytes int64  `json:"storedBytes"`
	Key         string `json:"key,omitempty"`
	Problem     string `json:"problem,omitempty"`
}

// recoveryRange is a span without gaps, in which every revision can be restored.
type recoveryRange struct {
	Folder        string    `json:"folder"`
	Timeline      string    `json:"timeline"`
	From          time.Time `json:"from"`
	Until         time.Time `json:"until"`
	FirstRevision int64     `json:"firstRevision"`
	LastRevision  int64     `json:"lastRevision"`
	LastBackup    string    `json:"lastBackup"`
}

// catalog is the output of `quoratectl backup catalog`.
type catalog struct {
	Backups []storedBackup  `json:"backups"`
	Ranges  []recoveryRange `json:"ranges"`
	version string          // of the operator, whose image has listed the store
}

func isInFolder(location, folder string) bool {
	return folder == "" || location == folder || strings.HasPrefix(location, folder+"/")
}

// below returns the part of the catalog in this folder.
func (c catalog) below(folder string) catalog {
	part := catalog{Backups: []storedBackup{}, Ranges: []recoveryRange{}, version: c.version}
	for _, one := range c.Backups {
		if isInFolder(one.Location, folder) {
			part.Backups = append(part.Backups, one)
		}
	}
	for _, one := range c.Ranges {
		if isInFolder(one.Folder, folder) {
			part.Ranges = append(part.Ranges, one)
		}
	}
	return part
}

// listing is one request to the operator to list a store.
type listing struct {
	client     *client
	storeName  string
	request    string
	emptyLooks int
	result     catalog
}

// readCatalog has the operator run a pod with the store's credentials, so that the user needs none.
func (s *session) readCatalog(ctx context.Context, c *client, of *store, timeout time.Duration) (catalog, error) {
	l := &listing{client: c, storeName: of.Metadata.Name, request: rand.Text()}
	if err := c.annotate(ctx, stores, of.object, listAnnotation, l.request); err != nil {
		return catalog{}, err
	}
	defer l.withdraw(ctx)
	err := s.follow(ctx, timeout, "the listing of "+l.storeName, func() (progress, error) { return l.look(ctx) })
	return l.result, err
}

// withdraw also runs after Ctrl-C. If it fails, the operator ends the request later.
func (l *listing) withdraw(ctx context.Context) {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), 5*time.Second)
	defer cancel()
	current, err := get[store](ctx, l.client, stores, l.storeName)
	if err == nil && current.Metadata.Annotations[listAnnotation] == l.request {
		_ = l.client.annotate(ctx, stores, current.object, listAnnotation, nil)
	}
}

func (l *listing) look(ctx context.Context) (progress, error) {
	current, err := get[store](ctx, l.client, stores, l.storeName)
	if err != nil {
		return progress{}, err
	}
	// Another user's request may have replaced ours. Its answer is as good, unless it has been withdrawn already.
	request := current.Metadata.Annotations[listAnnotation]
	if request == "" {
		return progress{}, l.client.annotate(ctx, stores, current.object, listAnnotation, l.request)
	}
	all, err := list[corev1.Pod](ctx, l.client, pods, "app.kubernetes.io/component=backup")
	if err != nil {
		return progress{}, err
	}
	for _, pod := range all {
		if pod.Annotations[listAnnotation] == request && pod.DeletionTimestamp == nil {
			l.emptyLooks = 0
			return l.readPod(ctx, &pod)
		}
	}
	l.emptyLooks++
	return progress{text: "Listing EtcdBackupStore " + l.storeName, err: l.whyNoPod(ctx, current, request)}, nil
}

// whyNoPod returns nil while the pod may still come.
func (l *listing) whyNoPod(ctx context.Context, current *store, request string) error {
	refusals, err := decode[corev1.EventList](ctx, l.client.request("GET", events).Param("fieldSelector", "reason=ListRefused"))
	if err == nil {
		for _, event := range refusals.Items {
			if cause, found := strings.CutPrefix(event.Message, "request "+request+": "); found {
				return errors.New(cause)
			}
		}
	}
	if l.emptyLooks <= listingStartLooks {
		return nil
	}
	// Events are rate-limited, and the user may not be allowed to read them.
	reachable := current.Status.Conditions.find("Reachable")
	if reachable != nil && reachable.Status == metav1.ConditionFalse &&
		(reachable.Reason == "CredentialsMissing" || reachable.Reason == "InvalidSpec") {
		return fmt.Errorf("EtcdBackupStore %s cannot be used: %s", l.storeName, reachable.Message)
	}
	return fmt.Errorf("the operator has not started to list %s; check that it runs, watches namespace %s, and has "+
		"version 0.3.0 or later", l.storeName, l.client.namespace)
}

// readPod goes by the container and not by the pod's phase, because an injected sidecar keeps the pod running.
func (l *listing) readPod(ctx context.Context, pod *corev1.Pod) (progress, error) {
	const container = "backup"
	text := "Listing EtcdBackupStore " + l.storeName
	for _, condition := range pod.Status.Conditions {
		if condition.Type == corev1.PodScheduled && condition.Status == corev1.ConditionFalse {
			text += ": " + condition.Message
		}
	}
	for _, status := range pod.Status.ContainerStatuses {
		if waiting := status.State.Waiting; waiting != nil && waiting.Message != "" {
			text += ": " + waiting.Message
		}
		ended := status.State.Terminated
		if status.Name != container || ended == nil {
			continue
		}
		if ended.ExitCode != 0 {
			return progress{err: fmt.Errorf("list EtcdBackupStore %s: %s", l.storeName, failureOf(ended))}, nil
		}
		log, err := l.client.request("GET", pods).Name(pod.Name).SubResource("log").Param("container", container).DoRaw(ctx)
		if err != nil {
			return progress{}, err
		}
		l.result.version = imageTag(pod, container)
		return progress{done: true, err: parseCatalog(log, &l.result)}, nil
	}
	if pod.Status.Phase == corev1.PodFailed {
		return progress{err: fmt.Errorf("pod %s failed: %s", pod.Name, pod.Status.Message)}, nil
	}
	return progress{text: text}, nil
}

func failureOf(ended *corev1.ContainerStateTerminated) string {
	var report struct{ Message string }
	if json.Unmarshal([]byte(ended.Message), &report) == nil && report.Message != "" {
		return report.Message
	}
	return joinNonEmpty(": ", ended.Reason, strings.TrimSpace(ended.Message))
}

func imageTag(pod *corev1.Pod, name string) string {
	for _, container := range pod.Spec.Containers {
		if container.Name == name {
			image, _, _ := strings.Cut(container.Image, "@")
			return image[strings.LastIndex(image, ":")+1:]
		}
	}
	return ""
}

// parseCatalog finds the JSON among the warnings of the same log.
func parseCatalog(log []byte, into *catalog) error {
	for line := range bytes.Lines(log) {
		if bytes.HasPrefix(line, []byte(`{"backups":`)) {
			return json.Unmarshal(line, into)
		}
	}
	return errors.New("the pod's log has no complete listing, probably because it exceeds the kubelet's log size; " +
		"use `quoratectl backup list`")
}
