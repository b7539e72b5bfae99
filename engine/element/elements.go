package element

import "github.com/payhub/payhub/engine/bpmn"

// behaviours says who is responsible for which type of element.
var behaviours = [...]behaviour{
	bpmn.ProcessElement:               process{},
	bpmn.SubProcess:                   subProcess{},
	bpmn.EventSubProcess:              eventSubProcess{},
	bpmn.MultiInstanceBody:            multiInstanceBody{},
	bpmn.InclusiveGateway:             inclusiveGateway{},
	bpmn.StartEvent:                   startEvent{},
	bpmn.IntermediateCatchEvent:       intermediateCatchEvent{},
	bpmn.BoundaryEvent:                boundaryEvent{},
	bpmn.EndEvent:                     endEvent{},
	bpmn.ServiceTask:                  serviceTask{},
	bpmn.SendTask:                     serviceTask{},
	bpmn.BusinessRuleTask:             businessRuleTask{},
	bpmn.UserTask:                     userTask{},
	bpmn.ScriptTask:                   scriptTask{},
	bpmn.IntermediateThrowEvent:       throwEvent{},
	bpmn.ReceiveTask:                  receiveTask{},
	bpmn.ManualTask:                   undefinedTask{},
	bpmn.Task:                         undefinedTask{},
	bpmn.ExclusiveGateway:             exclusiveGateway{},
	bpmn.ParallelGateway:              parallelGateway{},
	bpmn.EventBasedGateway:            eventBasedGateway{},
	bpmn.AdHocSubProcess:              adHocSubProcess{},
	bpmn.AdHocSubProcessInnerInstance: subProcess{},
	bpmn.CallActivity:                 callActivity{},
}
