package main

import (
	"encoding/json"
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
	LastSuccessfulRevision, RestoreSeconds, UnmanagedBackups      int64
	ArchiveCurrent                                                bool
	LastSuccessfulTime, LastVerifiedTime, NewestRestorableTime    time.Time
	FirstRecoverableTime, LatestRecoverableTime, LatestCopiedTime time.Time
}

// choice is one thing that the operator offers to do. It lists them with the least loss first.
type choice struct {
	ID, Action, Description, Warning, Member, Store, Path, Side, Loses string
	Revision                                                           int64
	Time                                                               time.Time
	DiscardedRevisions                                                 *int64 // nil if it is unknown
	Risks                                                              []string
	Undoable                                                           bool
	isOtherCopy                                                        bool // it would replace the data of a cluster that serves
}

type cluster struct {
	object
	Spec struct {
		Server, Version string
		Image           struct{ Tag, Digest string }
		TLS             struct{ Mode string }
		Auth            struct{ Enabled, UseRootPassword bool }
		Archive         *struct {
			StoreRef reference
			Interval string
		}
		Replicas                   int
		Paused, DeletionProtection bool
		Config                     struct{ ReadOnly bool }
		Handover                   struct {
			Name     string
			StoreRef reference
		}
		Bootstrap struct {
			Handover string
			Restore  struct {
				Path     string
				StoreRef reference
			}
		}
	}
	Status struct {
		ObservedGeneration, ClosedRevision                                int64
		ClusterID, Phase, Summary, Message, Ready, Leader, CurrentVersion string
		Operation                                                         *clusterOperation
		Plan                                                              struct{ Reason, WaitReason string }
		Choices                                                           []choice
		Members                                                           []clusterMember
		Endpoints                                                         struct{ Client, SecretName string }
		Certificates                                                      struct{ Expires, CAExpires time.Time }
		Backup                                                            clusterBackups
		Update                                                            struct{ AwaitedApproval, Failed string }
		History                                                           json.RawMessage
		Fleet                                                             struct{ Defaults map[string]any }
		Conditions                                                        conditions
	}
}

// UnmarshalJSON marks the restores that the operator offers without waiting for them.
func (c *cluster) UnmarshalJSON(text []byte) error {
	type fields cluster
	if err := json.Unmarshal(text, (*fields)(c)); err != nil {
		return err
	}
	status := &c.Status
	waits := status.Plan.WaitReason == "RestoreApproval" || status.Plan.WaitReason == "RecoveryApproval"
	hasOthers := status.Conditions.isTrue("OtherDataExists") || status.Conditions.isTrue("EarlierClusterFound")
	for i, one := range status.Choices {
		status.Choices[i].isOtherCopy = one.Action == "Restore" && hasOthers && !waits
	}
	return nil
}

// folder is where the cluster writes in a store. Earlier clusters with its name have folders beside it.
func (c *cluster) folder() string {
	return c.Metadata.Namespace + "/" + c.Metadata.Name + "/" + string(c.Metadata.UID)
}

// clusterPosition is the part of status.history that records a planned stop or a move.
type clusterPosition struct {
	Closing struct {
		Store, Backup string
		Handover      string // once it is set, the cluster serves again only after an approval
		Stored        bool   // the store has the closing
	}
	Comparison struct{ HoldsClients bool }
	Received   string // the handover with which the cluster got its data
}

func (c *cluster) position() clusterPosition {
	var history struct{ Position clusterPosition }
	_ = json.Unmarshal(c.Status.History, &history) // most clusters have none
	return history.Position
}

func (c *cluster) holdsClients() bool { return c.position().Comparison.HoldsClients }

func (c *cluster) hasFormed() bool {
	return c.Status.ClusterID != "" || c.Metadata.Annotations["quorate.dev/cluster-id"] != "" || c.position().Received != ""
}

// isHandingOver is true for the source of a move, also after the move.
func (c *cluster) isHandingOver() bool {
	return c.Spec.Handover.Name != "" || c.position().Closing.Handover != ""
}

func (c *cluster) awaitsHandover() bool { return c.Spec.Bootstrap.Handover != "" && !c.hasFormed() }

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
	CreatedWithLease          *int64   // nil before 0.6.0
	Names                     []string // only the first
}

type restore struct {
	object
	Spec struct {
		ClusterRef reference
		Mode       string
		SkipLeased bool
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

type fleet struct {
	object
	Status struct {
		Clusters, ReadyClusters, Waiting int
		Updating                         []string
		Versions                         map[string]int
		Conditions                       conditions
	}
}
