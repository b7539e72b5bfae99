package flows_test

import (
	"reflect"

	"github.com/payhub/payhub/flows/contract"
)

// batchRequests are the request types of the jobs of batches.
func batchRequests() map[string]reflect.Type {
	return map[string]reflect.Type{
		contract.JobBatchPay:    reflect.TypeFor[contract.BatchStep](),
		contract.JobBatchPayers: reflect.TypeFor[contract.BatchPayersRequest](),
	}
}

// batchVariables are the types of the variables that their flows read fields of.
func batchVariables() map[string]reflect.Type {
	return map[string]reflect.Type{contract.VarProgress: reflect.TypeFor[contract.BatchProgress]()}
}
