// Package action is the one entrance of operators' actions. Each kind of action is declared once, as a [Kind], and the [Service]
// applies the same safeguards to all of them:
//
//  1. [Service.Submit] checks the caller's permission, plans the request and computes its effect. It stores the action in the log, as an
//     instance of the flow operator-action. A repeated request gets the same action. One that confirms a [Preview] must match it.
//  2. If the kind's rule demands it, the action waits until a second user gives an [Answer].
//  3. The job of that flow computes the effect again. The approval lapses if it has changed. Otherwise the kind runs on each target.
//
// The subpackages declare the kinds, by subject. Nothing here knows HTTP: a rejection is an [*Error].
package action
