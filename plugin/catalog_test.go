package main

import (
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/tools/clientcmd"
	clientcmdapi "k8s.io/client-go/tools/clientcmd/api"
)

// listingWithEvents returns a listing whose API server has events with these messages.
func listingWithEvents(t *testing.T, messages ...string) *listing {
	var found corev1.EventList
	for _, message := range messages {
		found.Items = append(found.Items, corev1.Event{Message: message})
	}
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		_ = json.NewEncoder(w).Encode(found)
	}))
	t.Cleanup(server.Close)
	c, err := newClient(clientcmd.NewDefaultClientConfig(clientcmdapi.Config{},
		&clientcmd.ConfigOverrides{ClusterInfo: clientcmdapi.Cluster{Server: server.URL}}))
	if err != nil {
		t.Fatal(err)
	}
	return &listing{client: c, storeName: "s"}
}

func TestOnlyTheRefusalOfItsOwnRequestEndsAListingEarly(t *testing.T) {
	var current store
	current.Status.Conditions = conditions{
		{Type: "Reachable", Status: metav1.ConditionFalse, Reason: "CredentialsMissing", Message: "no Secret"},
	}
	l := listingWithEvents(t, "request old: refused")
	if err := l.whyNoPod(t.Context(), &current, "old"); err == nil || err.Error() != "refused" {
		t.Errorf("the refused request: got %v", err)
	}
	l.emptyLooks = listingStartLooks
	if err := l.whyNoPod(t.Context(), &current, "new"); err != nil {
		t.Errorf("the condition may be older than the request: got %v", err)
	}
	l.emptyLooks++
	if err := l.whyNoPod(t.Context(), &current, "new"); err == nil || !strings.HasSuffix(err.Error(), "no Secret") {
		t.Errorf("without an answer, the condition explains the failure: got %v", err)
	}
}
