package record

// The intents of a ProcessInstanceMigration.
const (
	ProcessInstanceMigrationMigrate Intent = iota
	ProcessInstanceMigrationMigrated
)

var processInstanceMigrationIntents = []string{"MIGRATE", "MIGRATED"}

// The intents that a migration adds to other value types.
const (
	AncestorMigrated                   Intent = 13 // of a ProcessInstance
	SequenceFlowDeleted                Intent = 15 // of a ProcessInstance
	JobMigrated                        Intent = 19
	IncidentMigrated                   Intent = 3
	TimerMigrated                      Intent = 5
	VariableMigrated                   Intent = 2 // the record's value is null; the variable keeps its own
	MessageSubscriptionMigrate         Intent = 9
	MessageSubscriptionMigrated        Intent = 10
	ProcessMessageSubscriptionMigrated Intent = 8
)

// ProcessInstanceMigration moves a process instance to another process definition. The record's key is the process instance.
type ProcessInstanceMigration struct {
	ProcessInstanceKey         int64                `json:"processInstanceKey"`
	TargetProcessDefinitionKey int64                `json:"targetProcessDefinitionKey"`
	MappingInstructions        []MappingInstruction `json:"mappingInstructions"`
}

// MappingInstruction maps an element or sequence flow of the source definition to one of the target.
type MappingInstruction struct {
	SourceElementID string `json:"sourceElementId"`
	TargetElementID string `json:"targetElementId"`
}

// ValueType implements Value.
func (*ProcessInstanceMigration) ValueType() ValueType { return ProcessInstanceMigrationValue }

// Fields implements Value.
func (v *ProcessInstanceMigration) Fields(c *Codec) {
	c.Int(&v.ProcessInstanceKey)
	c.Int(&v.TargetProcessDefinitionKey)
	List(c, &v.MappingInstructions, func(m *MappingInstruction, c *Codec) {
		c.String(&m.SourceElementID)
		c.String(&m.TargetElementID)
	})
}
