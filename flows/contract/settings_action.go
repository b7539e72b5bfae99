package contract

// ActionApplySettings replaces the tenants' settings on all nodes. Its variables have the document and the diff.
const ActionApplySettings ActionKind = "apply-settings"
