package main

import (
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

func TestOnlyTheRefusalOfItsOwnRequestEndsAQueryEarly(t *testing.T) {
	var current store
	current.Status.Conditions = conditions{
		{Type: "Reachable", Status: metav1.ConditionFalse, Reason: "CredentialsMissing", Message: "no Secret"},
	}
	current.Status.Query.ID, current.Status.Query.Refusal = "old", "refused"
	q := &storeQuery{storeName: "s"}
	if err := q.whyNoPod(&current, "old"); err == nil || err.Error() != "refused" {
		t.Errorf("the refused request: got %v", err)
	}
	q.emptyLooks = queryStartLooks
	if err := q.whyNoPod(&current, "new"); err != nil {
		t.Errorf("the condition may be older than the request: got %v", err)
	}
	q.emptyLooks++
	if err := q.whyNoPod(&current, "new"); err == nil || !strings.HasSuffix(err.Error(), "no Secret") {
		t.Errorf("without an answer, the condition explains the failure: got %v", err)
	}
}

func TestTheAnswerToAnotherUsersQueryIsNotTaken(t *testing.T) {
	api := newFakeAPI(t)
	api.answer("", "backups: []")
	api.set("etcdbackupstores/s", "metadata: {name: s, annotations: {quorate.dev/list: theirs}}")
	api.startQuery(map[string]string{listAnnotation: "theirs"})
	c, err := newClient((&session{kubeconfig: api.kubeconfig}).clientConfig())
	if err != nil {
		t.Fatal(err)
	}
	for command, want := range map[string]bool{"": true, `["resolve"]`: false} {
		q := &storeQuery{client: c, storeName: "s", id: "ours", command: command}
		if got, err := q.look(t.Context()); err != nil || got.done != want {
			t.Errorf("%q: got %+v, %v", command, got, err)
		}
	}
}

func TestChangesSearchesTheClustersOwnArchive(t *testing.T) {
	api := newFakeAPI(t)
	api.set("etcdclusters/c", readyCluster)
	api.answers["changes db/c/u1 --write-out=table --deletions=true --prefix=/a/"] = "+--+\nuse --revision 7\n| 8 |\n"
	api.run("changes c --prefix /a/ --deletions", 0, "+--+ | 8 | use --revision 7")
	api.run("changes gone", 1, "error: refused: changes db/gone ")
	api.answer("changes db/c/u1 --write-out=json", "backups: []")
	api.run("changes c -o json", 1, "needs operator 0.4.0")
}
