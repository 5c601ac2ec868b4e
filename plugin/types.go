package main

import (
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// These types have only the fields of crds/ that the plugin reads. A test checks their names against the schemas.

type object struct {
	Metadata metav1.ObjectMeta
}

type reference struct{ Name string }

type conditions []metav1.Condition

func (c conditions) isTrue(name string) bool { return meta.IsStatusConditionTrue(c, name) }

func (c conditions) find(name string) *metav1.Condition { return meta.FindStatusCondition(c, name) }

type clusterMember struct {
	Name, ID, Role, Phase, Version, Node, Reason string
	Ready                                        bool
	Alarms                                       []string
}

type clusterOperation struct {
	Type, Message string
	Done, Total   int
	StartTime     time.Time
}

type clusterBackups struct {
	LastSuccessfulName, LastVerifiedName                          string
	LastSuccessfulRevision, RestoreSeconds                        int64
	ArchiveCurrent                                                bool
	LastSuccessfulTime, LastVerifiedTime                          time.Time
	FirstRecoverableTime, LatestRecoverableTime, LatestCopiedTime time.Time
}

// choice is one thing that the operator offers to do. It lists them with the least loss first.
type choice struct {
	ID, Action, Description, Warning, Member, Store, Path, Side string
	Revision                                                    int64
	Time                                                        time.Time
	DiscardedRevisions                                          *int64 // nil if it is unknown
	Undoable                                                    bool
}

type cluster struct {
	object
	Spec struct {
		Server, Version string
		TLS             struct{ Mode string }
		Auth            struct{ Enabled, UseRootPassword bool }
		Archive         *struct {
			StoreRef reference
			Interval string
		}
	}
	Status struct {
		ObservedGeneration                                                int64
		ClusterID, Phase, Summary, Message, Ready, Leader, CurrentVersion string
		Operation                                                         *clusterOperation
		Plan                                                              struct{ Reason, WaitReason string }
		Choices                                                           []choice
		Members                                                           []clusterMember
		Endpoints                                                         struct{ Client, SecretName string }
		Certificates                                                      struct{ Expires, CAExpires time.Time }
		Backup                                                            clusterBackups
		Update                                                            struct{ AwaitedApproval string }
		Conditions                                                        conditions
	}
}

// folder is where the cluster writes in a store. Earlier clusters with its name have folders beside it.
func (c *cluster) folder() string {
	return c.Metadata.Namespace + "/" + c.Metadata.Name + "/" + string(c.Metadata.UID)
}

func (c *cluster) runsEtcd() bool { return c.Spec.Server == "Etcd" }

func (c *cluster) needsLogin() bool { return c.Spec.Auth.Enabled || c.Spec.Auth.UseRootPassword }

type backup struct {
	object
	Spec struct {
		ClusterRef, StoreRef reference
		Verify               string
	}
	Status struct {
		Phase, Message, Location string
		Revision, SizeBytes      int64
		Verification             struct{ Phase, Message string }
	}
}

type keyChanges struct {
	Created, Changed, Deleted int64
	Names                     []string // only the first
}

type restore struct {
	object
	Spec struct {
		ClusterRef reference
		Mode       string
	}
	Status struct {
		Phase, Plan, PlanID, Message string
		Choices                      []choice
		Keys                         keyChanges
		ObservedGeneration           int64
		Conditions                   conditions
	}
}

func (r *restore) restoresKeys() bool { return r.Spec.Mode == "Keys" || r.Spec.Mode == "MissingKeys" }

func (r *restore) reason() string {
	if complete := r.Status.Conditions.find("Complete"); complete != nil {
		return complete.Reason
	}
	return ""
}

type task struct {
	object
	Spec   struct{ ClusterRef reference }
	Status struct {
		Phase, Plan, Result string
		Steps               []struct{ Member, Outcome string }
		Conditions          conditions
	}
}

type store struct {
	object
	Spec   struct{ Encryption *struct{} }
	Status struct {
		Query      struct{ ID, Refusal string }
		Conditions conditions
	}
}

type schedule struct {
	object
	Spec   struct{ ClusterRef, StoreRef reference }
	Status struct{ Conditions conditions }
}
