// Package inbox handles inbound messages: callbacks of schemes, notifications of providers and responses of operators.
//
// A message that an instance waits for is delivered by one command, which keeps a receipt. Any other becomes an instance of the flow
// inbound-message before it is acknowledged ([Inbox.Receive]), so that none is lost; [Inbox.Handlers] serves that flow's jobs, one file
// per job type. An unmatched message belongs to another hub ([Peer]), or is early, late or orphaned; the instance's variables record
// which, and the outcome. What cannot be resolved waits in the exception queue for an operator ([Inbox.Decide]). The package keeps no
// state, so any hub of a cluster can continue what another has started.
package inbox
