package payhub.adapter.ams;

/**
 * The causes of a rejection. The last four are for reads and validations. From a write, they are an
 * unknown outcome.
 */
public enum Code {
  ACCOUNT_NOT_FOUND,
  ACCOUNT_CLOSED,
  ACCOUNT_FROZEN,
  ACCOUNT_LOCKED,
  CURRENCY_MISMATCH,
  INSUFFICIENT_FUNDS,
  LIMIT_EXCEEDED,
  HOLD_NOT_FOUND,
  REFERENCE_CONFLICT,
  PARTY_NOT_FOUND,
  OPERATION_NOT_FOUND,
  UNSUPPORTED,
  OTHER
}
