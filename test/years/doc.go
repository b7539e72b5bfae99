// Package years lets the installation of payhub init grow old on a fake clock. Each hub runs all its periodic jobs, and must then pay,
// reconcile a quiet day, verify its audit stream, and be restored to the same books.
package years
