// Package guards holds every way of ordering a payment to the same guards.
//
// The table in table_test.go has a cell for each way and each guard. A cell either proves the guard by the books of a whole hub, or says
// why the guard does not apply. To add a way, describe it in ways_test.go and give it a row. To add a guard, write its proof in
// proofs_test.go and give it a cell in every row. A missing cell fails the test.
//
//	go test -tags integration ./test/guards -run 'TestEveryWayMeetsEveryGuard/agreement' -guard fees
package guards
