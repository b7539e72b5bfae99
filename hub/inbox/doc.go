// Package inbox deals with messages from outside: callbacks of schemes, notifications of providers, answers of operators.
//
// One that an instance waits for is delivered by one command, which keeps a receipt. Each other becomes an instance of the flow
// inbound-message before its sender is answered ([Inbox.Receive]), so that none is ever lost; the jobs of that flow are served here
// ([Inbox.Handlers]), one file per job type. A message is given to whoever waits for
// it. What nobody waits for belongs to another hub ([Peer]), or comes early, or too late, or to nobody: all of that is told apart,
// written down in the instance's variables, and ends in an outcome. What nobody can settle waits at the desk ([Inbox.Decide])
// for a person. Nothing of it is kept in this process: any hub of a cluster can go on with what another has begun.
package inbox
