// Package ams serves the account-system jobs of Payment Hub EE's flows under their own names on any ams.System: one file per
// job type. They read and write the variables of the original workers and keep the rules of package internal/phee/jobs:
// deterministic keys, status before anything is sent again, a flag that says what the ledger said.
package ams
