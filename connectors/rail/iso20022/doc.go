// Package iso20022 is the rail of a bank that takes credit transfers as ISO 20022 files, over SFTP, HTTPS or its portal.
//
// A submission is one pain.001, whose MsgId is the submission's id. A payout's EndToEndId is its [rail.ShortReference]. The bank has no
// query, so every outcome comes in a file: pain.002 rejects or settles, a booked camt entry settles or returns, and pacs.004 returns.
//
// Its tests are the files iso20022_*_test.go of package rail.
//
// # Characters
//
// The characterSet sepa removes accents, spells ß as ss and & as +, and transliterates Greek (ELOT 743) and Cyrillic (Bulgaria's system).
// It writes . for other characters outside that set.
//
// # SFTP
//
// payhub writes a hidden .tmp file, and renames it to file.name. It reads a file that is a minute old or unchanged between two listings,
// and reads it again if it changes. It ignores hidden and empty files, links, and the endings .tmp, .temp, .part, .partial and .filepart.
// It never deletes the bank's files. The password also serves a keyboard-interactive login. diffie-hellman-group-exchange-sha256 is not
// among the default key exchanges, and SHA-1 cannot be chosen.
//
// # PGP
//
// If privateKey has several keys, the first that can sign does so, and all decrypt. A file is encrypted to each of bankKeys that is valid
// and can encrypt.
//
// payhub decrypts each response that is an OpenPGP message, to at most 32 MiB. A file that is damaged or has a wrong signature goes to
// the inbox. Detached and cleartext signatures, hidden recipients, and DSA and ElGamal keys are not supported. A key without usage flags
// may sign and encrypt, and the bank's clock may be 15 minutes ahead. payhub doctor warns 30 days before a needed key expires. Without a
// valid one nothing is sent, and the file is listed under Needs attention. payhub reconcile --statement decrypts with the same keys, and
// also accepts a plain file.
//
// # Rare responses
//
// payhub stores each file before it reads it, for engine.idempotency.retention, so the bank may give a file out once.
//
//   - pain.002 that gives the file another status or reason, has a rejection that fits no row, contradicts itself, or is cut off after
//     OrgnlMsgId: The submission is in doubt, and no later status of the file pays a row
//   - pain.002 that rejects a file without OrgnlMsgId: The submission is in doubt, if the report's text has the file's name. Otherwise it
//     only goes to the inbox
//   - camt.052, camt.053 or camt.054 with a booked debit of a payout: It is paid. Another amount, apart from included charges, puts it in
//     doubt. So does another CdtrAcct, if both accounts are IBANs, or numbers of one length
//   - camt with the debit of a rejected row: It cancels with its credit, also one that operators match. Until then the row is
//     unconfirmed. After two more banking days it is IN_DOUBT, and no retry pays it. After AM04 or the refusal of the file, it is paid at
//     once
//   - pacs.004, or camt with a booked credit that is marked as a payout's return: One return is booked, however many files report it. An
//     operator's return counts as that one if its id is the RtrId or AcctSvcrRef
//   - A return with the code of a duplicate, or of a payout that was debited under two references (AcctSvcrRef): The return is open, and
//     the payer is not credited. A further one, with another code or reference, is open too
//
// A file's ACSC or single debit is applied after the other reports of the same archive or poll. It pays no row if a report may have been
// missed: after a restore, after a file that cannot be read, or after one that could not be fetched for an hour. The rows then need their
// own debits, or a decision.
//
// A row that is rejected after it was paid stays COMMITTED, and gets a return with the id REFERENCE:rejection. That is booked for a
// listed reason other than AM04, if the bank has had one copy and has not objected to the row before. Otherwise it is open, as is the
// return of each paid row if the bank rejects the whole file later.
//
// This package is not part of the supported API, and may change in any release.
package iso20022
