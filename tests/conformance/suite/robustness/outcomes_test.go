package robustness

import (
	"math"
	"slices"

	"github.com/anishathalye/porcupine"

	"go.etcd.io/etcd/tests/v3/robustness/model"
	"go.etcd.io/etcd/tests/v3/robustness/report"
)

// resolveOutcomes returns a copy of the history in which a failed put that is in the Raft log has the response that
// the model gives at its place there. It ends no later than any acknowledged put that follows it in the log.
//
// This only narrows what the history permits. The framework does not know which of these transactions failed their
// comparison, so it tries them in every order, and times out after a stall of half a second.
func resolveOutcomes(history []report.ClientReport, log []model.EtcdRequest) []report.ClientReport {
	resolved := slices.Clone(history)
	senders := map[model.PutOptions][]*porcupine.Operation{}
	for i := range resolved {
		operations := slices.Clone(resolved[i].KeyValue)
		resolved[i].KeyValue = operations
		for j := range operations {
			if put, found := firstPut(operations[j].Input.(model.EtcdRequest)); found {
				senders[put] = append(senders[put], &operations[j])
			}
		}
	}

	var unanswered []*porcupine.Operation
	for i, response := range replay(log) {
		put, found := firstPut(log[i])
		if !found || len(senders[put]) != 1 {
			continue
		}
		operation := senders[put][0]
		if operation.Output.(model.MaybeEtcdResponse).Error != "" {
			operation.Output, operation.Return = response, math.MaxInt64
			unanswered = append(unanswered, operation)
		}
		for _, earlier := range unanswered {
			earlier.Return = min(earlier.Return, operation.Return)
		}
	}
	return resolved
}

// firstPut identifies a request, because the traffic generators put each value only once.
func firstPut(request model.EtcdRequest) (put model.PutOptions, found bool) {
	if request.Type == model.Txn {
		for _, operation := range request.Txn.AllOperations() {
			if operation.Type == model.PutOperation {
				return operation.Put, true
			}
		}
	}
	return put, false
}

// replay returns the model's response to each request.
func replay(log []model.EtcdRequest) []model.MaybeEtcdResponse {
	operations := make([]porcupine.Operation, len(log))
	for i, request := range log {
		operations[i].Input = request
	}
	state := model.DeterministicModel(model.ModelKeys(operations)).Init().(model.EtcdState)
	responses := make([]model.MaybeEtcdResponse, len(log))
	for i, request := range log {
		state, responses[i] = state.Step(request)
	}
	return responses
}
