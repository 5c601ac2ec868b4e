package main

import "testing"

func TestStatusAnswersThreeQuestionsFirst(t *testing.T) {
	const available = "{type: Available, status: 'True'}"
	const down = "{type: Available, status: 'False'}, {type: QuorumLost, status: 'True'}"
	for status, want := range map[string][]string{
		"{conditions: [" + available + "], backup: {archiveCurrent: true}}": {
			"Serving: yes", "Backed up: until now", "Next: nothing to do"},
		"{conditions: [" + available + ", {type: BackupHealthy, status: 'False'}], backup: {newestRestorableTime: '2020-01-01T00:00:00Z'}}": {
			"Serving: yes", "Backed up: until 2020-01-01T00:00:00Z", "backups are failing", "Next: see Warning"},
		"{conditions: [" + available + "], members: [{name: c-1, alarms: [NOSPACE]}]}": {"Serving: reads only"},
		"{conditions: [" + down + "], message: 'waiting for n2; run: kubectl delete node n2'}": {
			"Serving: no", "Backed up: no backup is known", "power it off and run: kubectl delete node n2"},
		"{conditions: [" + down + "], message: 'if it is lost, run: kubectl delete pvc p'}": {"Next: kubectl delete pvc p"},
		"{conditions: [" + available + "], message: 'only if n2 is powered off, run: kubectl delete pod p --force'}": {
			"Next: see Status"},
		"{conditions: [" + down + "], choices: [{id: plan-a, action: Recover, revision: 7, loses: NothingKnown}]}": {
			"Next: kubectl quorate -n", "approve etcdcluster/c", "no known write"},
		"{choices: [{id: plan-a, action: Adopt, revision: 7, loses: Nothing}]}": {"plan-a Adopt - 7 - - nothing"},
	} {
		api := newFakeAPI(t)
		api.set("etcdclusters/c", "status: "+status)
		api.run("status c", 0, want...)
	}
}

func TestAnEmptiedBucketNamesUndelete(t *testing.T) {
	err := noSourceIn(catalog{DeletedBackups: true}, "s", "db/c")
	if want := "EtcdBackupStore s has no backups; its bucket has deleted backups, which quoratectl backup undelete brings back"; err.Error() != want {
		t.Errorf("got %q", err)
	}
}
