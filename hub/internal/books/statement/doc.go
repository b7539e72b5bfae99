// Package statement reads the statements of schemes, providers and banks: tables in CSV or xlsx, ISO 20022 camt.052, camt.053 and
// camt.054, SWIFT MT940, and zip archives of the last two kinds. [Read] detects the format from the content.
//
// A table is read in two steps. The proposer (propose*.go) completes the caller's [Layout] from usual words and from the whole file, and
// fails where two readings remain. The reader (table*.go) then follows only that plan.
//
// No line is dropped. Each is passed on as a [Row], is a total, balance, heading or note, or stops the reading with an error that
// names it. Totals and balances are checked against the rows.
//
// # What a table's layout leaves out
//
// A debit with another sign than most debits is money in, a negative amount is money out, and a positive one is money in. Only a list
// without a balance, whose negative amounts are all reversals, has no directions. A mark outranks its column, so "200.00 CR" among the
// debits is money in, with a warning. A row whose amount and direction have opposite marks is rejected. A row of 0.00 is counted and
// skipped, in every format.
//
// The balances of the file, or the closing balance of an earlier day, show whether amounts include fees. A row must then match its payment
// in that reading. Without any balance, an amount may be gross or net.
//
// A file has one order of day and month: the declared one, or else the one that fits all its dates, or else the one that puts a row within
// a day of the statement's. A file with both orders is rejected. Without a currency, a table has the one currency of the day's payments,
// with a warning. Without a status column, a word such as "pending" in an unused column fails the run.
//
// A line below the header must be a row, a total, a balance, the header again, a summary with its own headings, a currency code,
// punctuation, a further line of a description, or a note without an amount. Any other line fails the run, as does a row on another
// worksheet. A balance column that does not change with each row is not checked, and gives a warning.
//
// # Pages
//
// The pages of a camt.053 are joined by interim balances (ITBD), by an opening balance on the first page and a closing one on the last, or
// by both on every page. Those of an MT940 are joined by :60M: and :62M:, and those of a table by balances that are carried or brought
// forward. Pages may be in one file or in an archive. They can be sent apart if each has a balance.
package statement
