// Package chores leads a rolling restart, an upgrade or a restore of a whole cluster.
//
// A chore keeps no state. Each run reads what is left to do from the nodes, and each step can be repeated, so a run may be killed at
// any point. The plans are in rolling.go and restore.go. They read the cluster through [remote], and act through [hosts] or
// [kubernetes], which leave the nodes' processes to their supervisor.
package chores
