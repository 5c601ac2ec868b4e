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
const (
	listAnnotation  = "quorate.dev/list"
	queryAnnotation = "quorate.dev/query"
)

// How many looks the operator has to start the pod.
const queryStartLooks = 45

// storeAnswer is the output of a `quoratectl backup` command, mixed with its warnings.
type storeAnswer struct {
	log             []byte
	operatorVersion string // from the image that ran the command
}

// storeQuery is one request to the operator to read a store.
type storeQuery struct {
	client     *client
	storeName  string
	id         string
	command    string // a JSON array of words; empty for the catalog
	emptyLooks int
	answer     storeAnswer
}

// queryStore has the operator run `quoratectl backup WORDS` in a pod with the store's credentials, so that the user needs
// none. Without words, the pod prints the catalog.
func (s *session) queryStore(ctx context.Context, c *client, of *store, timeout time.Duration, words ...string) (storeAnswer, error) {
	q := &storeQuery{client: c, storeName: of.Metadata.Name, id: rand.Text()}
	if len(words) > 0 {
		command, _ := json.Marshal(words)
		q.command = string(command)
	}
	if err := q.send(ctx, of); err != nil {
		return storeAnswer{}, err
	}
	defer q.withdraw(ctx)
	err := s.follow(ctx, timeout, "the query of "+q.storeName, func() (progress, error) { return q.look(ctx) })
	if err == nil && len(words) > 0 {
		err = checkQueryWasUnderstood(q.answer)
	}
	return q.answer, err
}

func (q *storeQuery) send(ctx context.Context, to *store) error {
	values := map[string]any{listAnnotation: q.id, queryAnnotation: nil}
	if q.command != "" {
		values[queryAnnotation] = q.command
	}
	return q.client.annotate(ctx, stores, to.object, values)
}

// withdraw also runs after Ctrl-C. If it fails, the operator ends the request later.
func (q *storeQuery) withdraw(ctx context.Context) {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), 5*time.Second)
	defer cancel()
	current, err := get[store](ctx, q.client, stores, q.storeName)
	if err == nil && current.Metadata.Annotations[listAnnotation] == q.id {
		_ = q.client.annotate(ctx, stores, current.object, map[string]any{listAnnotation: nil, queryAnnotation: nil})
	}
}

func (q *storeQuery) look(ctx context.Context) (progress, error) {
	current, err := get[store](ctx, q.client, stores, q.storeName)
	if err != nil {
		return progress{}, err
	}
	// Another user's request may have replaced ours. Its answer is as good if it asks the same.
	request := current.Metadata.Annotations[listAnnotation]
	if request == "" {
		return progress{}, q.send(ctx, current)
	}
	if current.Metadata.Annotations[queryAnnotation] != q.command {
		return progress{text: "Waiting for another user's query of EtcdBackupStore " + q.storeName}, nil
	}
	all, err := list[corev1.Pod](ctx, q.client, pods, "app.kubernetes.io/component=backup")
	if err != nil {
		return progress{}, err
	}
	for _, pod := range all {
		if pod.Annotations[listAnnotation] == request && pod.DeletionTimestamp == nil {
			q.emptyLooks = 0
			return q.readPod(ctx, &pod)
		}
	}
	q.emptyLooks++
	return progress{text: "Reading EtcdBackupStore " + q.storeName, err: q.whyNoPod(current, request)}, nil
}

// whyNoPod returns nil while the pod may still come.
func (q *storeQuery) whyNoPod(current *store, request string) error {
	if query := current.Status.Query; query.ID == request && query.Refusal != "" {
		return errors.New(query.Refusal)
	}
	if q.emptyLooks <= queryStartLooks {
		return nil
	}
	reachable := current.Status.Conditions.find("Reachable")
	if reachable != nil && reachable.Status == metav1.ConditionFalse &&
		(reachable.Reason == "CredentialsMissing" || reachable.Reason == "InvalidSpec") {
		return fmt.Errorf("EtcdBackupStore %s cannot be used: %s", q.storeName, reachable.Message)
	}
	return fmt.Errorf("the operator has not started to read %s; check that it runs, watches namespace %s, and has "+
		"version 0.3.0 or later", q.storeName, q.client.namespace)
}

// readPod goes by the container and not by the pod's phase, because an injected sidecar keeps the pod running.
func (q *storeQuery) readPod(ctx context.Context, pod *corev1.Pod) (progress, error) {
	const container = "backup"
	text := "Reading EtcdBackupStore " + q.storeName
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
			return progress{err: fmt.Errorf("read EtcdBackupStore %s: %s", q.storeName, failureOf(ended))}, nil
		}
		log, err := q.client.request("GET", pods).Name(pod.Name).SubResource("log").Param("container", container).DoRaw(ctx)
		if err != nil {
			return progress{}, err
		}
		q.answer = storeAnswer{log, imageTag(pod, container)}
		return progress{done: true}, nil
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

// decode finds the JSON among the warnings.
func (a storeAnswer) decode(into any) error {
	for line := range bytes.Lines(a.log) {
		if bytes.HasPrefix(line, []byte(`{"`)) && !bytes.HasPrefix(line, []byte(`{"level":`)) {
			return json.Unmarshal(line, into)
		}
	}
	return errors.New("the pod's log has no complete answer, probably because it exceeds the kubelet's log size; " +
		"use `quoratectl backup list`")
}
