package main

import (
	"strings"
	"testing"
)

const (
	readyCluster = `status: {conditions: [{type: Ready, status: "True"}]}`
	quorumLoss   = `status: {summary: QuorumLost, message: LONG, plan: {reason: two members are lost, waitReason: RestoreApproval}, choices: [
  {id: plan-a, action: Restore, store: s, revision: 154, discardedRevisions: 0, description: Restore revision 154.},
  {id: plan-b, action: Recover, member: c-1, revision: 35, discardedRevisions: 119}]}`
	waitingUpdate = `status: {message: approve ab12, conditions: [{type: Ready, status: "True"}, {type: UpdateWaits, status: "True"}],
  update: {awaitedApproval: ab12}, choices: [{id: ab12, action: Update, description: version 0.3.0 to 0.4.0}]}`
	plannedRestore = `{spec: {clusterRef: {name: c}}, status: {phase: AwaitingApproval, choices: [{id: plan-r, action: Restore}]}}`
)

// After a quorum loss, approve printed that a restore loses the least, and then recovered from a stale member.
func TestApproveTakesTheFirstChoiceUnlessAnotherIsNamed(t *testing.T) {
	for flags, want := range map[string]string{"": "approve=plan-a", "--choice plan-b": "approve=plan-b", "--backup latest": "recover=latest"} {
		api := newFakeAPI(t)
		api.set("etcdclusters/c", quorumLoss)
		api.run("approve c", 1, "--yes --choice plan-a")
		api.run("approve c --yes --choice plan-old", 1, "has no choice plan-old")
		api.then("etcdclusters/c", readyCluster)
		api.run("approve c --yes "+flags, 0, "plan-a Restore s 154 no - writes after revision 154 plan-b",
			"Recover c-1 35 no - writes after revision 35, at least 119 revisions")
		api.wrote("etcdclusters/c " + want)
	}
}

func TestAnOlderOperatorsRecoveryIsNotTheDefaultIfARestoreLosesLess(t *testing.T) {
	api := newFakeAPI(t)
	api.set("etcdclusters/c", "status: {plan: {waitReason: RecoveryApproval}, message: A restore loses the least}")
	api.run("approve c --yes", 1, "--choice latest")
	api.set("etcdclusters/c", "status: {plan: {waitReason: RecoveryApproval}}")
	api.run("approve c --yes --wait=false", 0)
	api.wrote("etcdclusters/c recover=u1")
}

func TestApproveWaitsWhileTheOperatorAsksTheStores(t *testing.T) {
	api := newFakeAPI(t)
	api.set("etcdclusters/c", `status: {message: asking the stores, conditions: [{type: Stalled, status: "True"}]}`)
	api.afterRead = func(key string) {
		if key == "etcdclusters/c" {
			api.set(key, quorumLoss)
		}
	}
	api.run("approve c --yes --wait=false", 0, "asking the stores")
	api.wrote("etcdclusters/c approve=plan-a")
}

func TestApproveEndsWithTheReasonWhyThereIsNoChoice(t *testing.T) {
	api := newFakeAPI(t)
	api.set("etcdclusters/c", `status: {message: key k1 is missing, conditions: [{type: Stalled, status: "True"}]}`)
	api.run("approve c --yes", 1, "has no choice to approve: key k1 is missing")
}

func TestStatusSaysWhyThereIsNoRecoveryWindow(t *testing.T) {
	for status, want := range map[string]string{
		`{}`:                                "unknown until this cluster has a base backup",
		`{backup: {lastSuccessfulName: b}}`: "unknown; waiting for the archiver",
		`{conditions: [{type: BackupKeyMissing, status: "True"}]}`: "none; an encryption key is missing",
		`{conditions: [{type: BackupHealthy, status: "False"}]}`:   "unknown; see the warning",
	} {
		api := newFakeAPI(t)
		api.set("etcdclusters/c", "{spec: {archive: {}}, status: "+status+"}")
		api.run("status c", 0, "Recovery window: "+want)
	}
}

func TestAWarningMustBeSeenOrTheChoiceNamed(t *testing.T) {
	api := newFakeAPI(t)
	api.set("etcdclusters/c", "status: {choices: [{id: plan-a, action: Restore, warning: A key is missing.}]}")
	api.run("approve c --yes", 1, "unknown", "A key is missing.", "--choice plan-a --yes")
	api.wrote()
	api.run("approve c --yes --choice plan-a --wait=false", 0)
	api.typed = "y\n"
	api.run("approve c --wait=false", 0, "Warning: A key is missing.", "[y/N]", "approved")
}

func TestTheUndoOfARecoveryIsNeverTheDefault(t *testing.T) {
	api := newFakeAPI(t)
	api.set("etcdclusters/c", "status: {choices: [{id: plan-u, action: UndoRecovery}]}")
	api.run("approve", 0, "Nothing is waiting")
	api.run("approve c --yes", 1, "--choice plan-u")
	api.set("etcdrestores/r", plannedRestore)
	api.run("approve c --yes --wait=false", 0)
	api.run("approve c --yes --wait=false --choice plan-u", 0)
	api.wrote("etcdrestores/r approve=plan-r", "etcdclusters/c approve=plan-u")
}

func TestOtherDataIsOfferedButNeverTheDefault(t *testing.T) {
	for _, condition := range []string{"OtherDataExists", "EarlierClusterFound"} {
		api := newFakeAPI(t)
		status := `status: {conditions: [{type: Ready, status: "True"}, {type: ` + condition + `, status: "True", message: newer}],
  choices: [{id: plan-o, action: Restore}]}`
		api.set("etcdclusters/c", status)
		api.run("status c", 0, "Offer: a restore of the other data", "etcdcluster/c --choice plan-o", condition+": newer")
		api.run("approve", 0, "Nothing is waiting")
		api.run("approve c --yes", 1, "--choice plan-o")
		api.run("approve c --yes --backup latest", 1, "applies only after a loss")
		api.set("etcdrestores/r", plannedRestore)
		api.run("approve c --yes --wait=false", 0)
		api.run("approve c --yes --wait=false --choice plan-o", 0)
		api.wrote("etcdrestores/r approve=plan-r", "etcdclusters/c approve=plan-o")
	}
}

func TestARestoreAfterALossIsTheDefaultAlthoughOtherDataExists(t *testing.T) {
	api := newFakeAPI(t)
	api.set("etcdclusters/c", strings.Replace(quorumLoss, "{summary", `{conditions: [{type: OtherDataExists, status: "True"}], summary`, 1))
	api.run("approve c --yes --wait=false", 0)
	api.wrote("etcdclusters/c approve=plan-a")
}

func TestAnUpdateSaysWhatItChanges(t *testing.T) {
	api := newFakeAPI(t)
	api.set("etcdclusters/c", waitingUpdate)
	api.run("approve c --backup latest", 1, "applies only after a loss")
	api.run("update c", 0)
	api.then("etcdclusters/c", readyCluster)
	api.run("approve c --yes", 0, "version 0.3.0 to 0.4.0")
	api.wrote("etcdclusters/c update=ab12", "etcdclusters/c approve=ab12")
}

func TestWaitingEndsWhenAnApprovalLapses(t *testing.T) {
	api := newFakeAPI(t)
	api.set("etcdclusters/c", quorumLoss)
	api.then("etcdclusters/c", "status: {plan: {reason: a segment is damaged}, choices: [{id: plan-c, action: Restore}]}")
	api.run("approve c --yes", 1, "a segment is damaged", "to choose again")
	api.set("etcdrestores/r", plannedRestore)
	api.then("etcdrestores/r", strings.Replace(plannedRestore, "plan-r", "plan-s", 1))
	api.run("approve r --yes", 1, "the approval has lapsed")
	api.then("etcdrestores/r", "status: {phase: Pending, message: it is being migrated, conditions: [{type: Complete, reason: Blocked}]}")
	api.run("approve r --yes", 1, "is blocked: it is being migrated")
}

func TestARestoreDoesNotWaitForAnUnapprovedUpdate(t *testing.T) {
	api := newFakeAPI(t)
	api.set("etcdclusters/c", waitingUpdate)
	api.then("etcdrestores/c-restore-x", plannedRestore)
	api.then("etcdrestores/c-restore-x", "status: {phase: Completed}")
	if out := api.run("restore c --undo --yes", 0, "Completed", "Ready"); strings.Contains(out, "ab12") {
		t.Errorf("the progress mentions the update:\n%s", out)
	}
}

func TestAnApprovedRestoreSaysWhatItWaitsFor(t *testing.T) {
	api := newFakeAPI(t)
	api.set("etcdclusters/c", readyCluster)
	api.set("etcdrestores/q", `{spec: {clusterRef: {name: c}}, status: {phase: Restoring, message: "Restoring: 0 of 1"}}`)
	api.set("etcdrestores/r", plannedRestore)
	api.then("etcdrestores/r", "status: {phase: AwaitingApproval, message: waiting for EtcdRestore q}")
	api.run("approve c --yes --timeout 1ms", 1, "Approved: waiting for EtcdRestore q")
	api.run("status c", 0, "Restore: q: Restoring: 0 of 1", "Restore: r: Approved: waiting for")
}

func TestStatusHasTheFactsForADecision(t *testing.T) {
	api := newFakeAPI(t)
	api.set("etcdclusters/c", quorumLoss)
	api.run("status c", 0, "Status: QuorumLost: two members are lost Approval: a restore is waiting", "plan-a", "plan-b")
	api.set("etcdclusters/c", `status: {conditions: [{type: BackupKeyMissing, status: "True", message: k1 was replaced}],
  backup: {restoreSeconds: 75, lastVerifiedTime: &t "2020-01-01T00:00:00Z", archiveCurrent: true,
    firstRecoverableTime: *t, latestRecoverableTime: *t}}`)
	api.run("status c", 0, "Restore time: 1m15s", "ago) to now", "Warning: BackupKeyMissing: k1 was replaced")
}

// The only choice after a total loss said DISCARDS 0, and lost 191 writes.
func TestAChoiceSaysWhenItsLossBeginsAndNamesItsBackup(t *testing.T) {
	api := newFakeAPI(t)
	api.set("etcdclusters/c", `status: {choices: [{id: plan-a, action: Restore, revision: 11, discardedRevisions: 0,
  time: "2020-01-01T00:16:59.5Z", path: db/c/u1/b, description: Restore it.}]}`)
	api.run("approve c", 1, "11 no - writes after 2020-01-01T00:16:59Z (", "y ago) Restore it. Base backup: db/c/u1/b")
}

func TestApproveWaitsUntilTheOperatorHasNoticedALoss(t *testing.T) {
	api := newFakeAPI(t)
	api.set("etcdclusters/c", readyCluster)
	api.run("approve c --yes", 1, "nothing of c is waiting")
	reads, states := 0, map[int]string{3: "status: {phase: Degraded}", 15: quorumLoss}
	api.afterRead = func(key string) {
		if key == "etcdclusters/c" {
			if reads++; states[reads] != "" {
				api.set(key, states[reads])
			}
		}
	}
	api.run("approve c --yes --wait=false", 0)
	api.wrote("etcdclusters/c approve=plan-a")
}

func TestTheUndoOfARestoreThatRetriesIsOfferedButNotTakenUnasked(t *testing.T) {
	api := newFakeAPI(t)
	api.set("etcdclusters/c", quorumLoss)
	api.then("etcdclusters/c", `status: {message: the bucket is down,
  choices: [{id: plan-u, action: Undo, discardedRevisions: 0, warning: The undo cancels the restore.}]}`)
	api.run("approve c --yes --timeout 1ms", 1, "the bucket is down; to undo the restore", "and continues")
	api.run("approve c --yes", 1, "no known write", "--choice plan-u --yes")
	api.run("status c", 0, "Undo: to cancel the restore: kubectl quorate -n db approve")
	api.typed = "y\n"
	api.run("approve c --wait=false", 0, "Approve an undo")
	api.wrote("etcdclusters/c approve=plan-a", "etcdclusters/c approve=plan-u")
}

func TestTheStatusLineBeginsWithOneStateWord(t *testing.T) {
	for _, status := range []string{`message: no volume`, `message: "Repairing: no volume"`,
		`summary: "Repairing:0/1,Stalled", plan: {reason: no volume}, choices: [{id: a, action: Restore}]`} {
		api := newFakeAPI(t)
		api.set("etcdclusters/c", "status: {phase: Repairing, "+status+"}")
		api.run("status c", 0, "Status: Repairing: no volume")
	}
}

func TestNeitherSideOfAForkIsTheDefault(t *testing.T) {
	api := newFakeAPI(t)
	api.set("etcdclusters/c", "status: {choices: [{id: plan-a, action: Restore, side: db/c/u0}, {id: plan-b, action: Restore, side: db/c/u2}]}")
	api.run("approve c --yes", 1, "db/c/u0", "db/c/u2", "no default")
	api.run("approve c --yes --choice plan-b --wait=false", 0)
	api.wrote("etcdclusters/c approve=plan-b")
}
