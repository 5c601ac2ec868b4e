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
	LastSuccessfulRevision                                        int64
	LastSuccessfulTime, LastVerifiedTime                          time.Time
	FirstRecoverableTime, LatestRecoverableTime, LatestCopiedTime time.Time
}

type cluster struct {
	object
	Spec struct {
		Server, Version string
		TLS             struct{ Mode string }
		Auth            struct{ Enabled, UseRootPassword bool }
		Archive         *struct{ StoreRef reference }
	}
	Status struct {
		ObservedGeneration                                         int64
		ClusterID, Summary, Message, Ready, Leader, CurrentVersion string
		Operation                                                  *clusterOperation
		Plan                                                       struct{ WaitReason string }
		Members                                                    []clusterMember
		Endpoints                                                  struct{ Client, SecretName string }
		Certificates                                               struct{ Expires, CAExpires time.Time }
		Backup                                                     clusterBackups
		Update                                                     struct{ AwaitedApproval string }
		Conditions                                                 conditions
	}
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

type restore struct {
	object
	Spec   struct{ ClusterRef reference }
	Status struct {
		Phase, Plan, PlanID, Message string
		Conditions                   conditions
	}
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
	Status struct{ Conditions conditions }
}

type schedule struct {
	object
	Spec   struct{ ClusterRef reference }
	Status struct{ Conditions conditions }
}
