// Package badday runs a hub through a day of ordinary trouble, and scores how its payments fared.
//
//	world := badday.NewWorld(t)    // simulated M-PESA, MTN, bank, Fineract and Mojaloop
//	...                            // start a hub with world.Flags, and deploy Tariff
//	day := world.Begin(hub, seed)
//	day.Traffic(100, time.Minute)  // schedule payments and events
//	day.End().Expect(t)            // wait, let the operator work, and judge
//
// The judge reads the books of the places, the simulators' request logs and the hub's public APIs. It trusts none of the hub's
// references: each payment has an amount of its own in whole shillings, which identifies it in every book and request.
package badday
