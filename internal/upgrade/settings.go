package upgrade

// RetiredSetting is a key that an earlier release had. A file or a variable may still give it the value that is now the only
// behaviour.
type RetiredSetting struct {
	Key, Value string
	// Otherwise tells a site with any other value what to change.
	Otherwise string
}

// DefaultFlows is the retired choice between flows with and without legs.
const DefaultFlows = "hub.defaultFlows"

// RetiredSettings lists them all.
var RetiredSettings = []RetiredSetting{
	{
		Key: DefaultFlows, Value: "legs",
		Otherwise: "a tenant that binds no flow now pays with legs. Remove the key. To stay on the flow that your hub has deployed, give each " +
			"tenant flows: {payment-transfer: local-transfer}, or on Mojaloop " +
			"flows: {payment-transfer: mojaloop-transfer, incoming-transfer: mojaloop-incoming-transfer}",
	},
}
