package payhub.adapter.ams;

import java.time.OffsetDateTime;
import java.util.List;
import payhub.adapter.ams.model.Account;
import payhub.adapter.ams.model.Operation;
import payhub.adapter.ams.model.Receipt;
import payhub.adapter.ams.model.SandboxAccount;
import payhub.adapter.ams.model.Statement;
import payhub.adapter.ams.model.Status;
import payhub.adapter.ams.model.Validation;
import payhub.adapter.server.Failure;

/**
 * The abstract methods are all that a credit-only system needs. Requests run concurrently.
 *
 * <p>Any other system executes a reference at most once, and stores its result in the same
 * transaction as the posting.
 */
public interface AccountSystem {
  /**
   * Returns true if the adapter stores no results, and findOperation searches the core. The tenant
   * must set it too.
   */
  default boolean isStateless() {
    return false;
  }

  /** Reads from the core. After an outage, payhub may risk a credit once this passes. */
  void health() throws Exception;

  /** Returns the account of an alias, or rejects with PARTY_NOT_FOUND. subId may be null. */
  Account findParty(String type, String identifier, String subId) throws Exception;

  /** Returns an account, or rejects with ACCOUNT_NOT_FOUND. */
  Account account(String account) throws Exception;

  /** Debits or credits an account. A debit with a hold posts that hold and ends it. */
  Receipt post(Operation operation, Context context) throws Exception;

  /** Reserves an amount until it is posted or released. */
  default Receipt hold(Operation operation, Context context) throws Exception {
    throw Failure.notImplemented();
  }

  /** Ends a hold without a posting. */
  default Receipt release(Operation operation, Context context) throws Exception {
    throw Failure.notImplemented();
  }

  /**
   * Returns an executed operation from the primary database, or rejects with OPERATION_NOT_FOUND.
   */
  default Receipt findOperation(String reference) throws Exception {
    throw Failure.notImplemented();
  }

  /** Returns the postings with a sequence above {@code after}, oldest first. */
  default Statement statement(String account, long after, int limit) throws Exception {
    throw Failure.notImplemented();
  }

  /** Returns payhub's open holds, oldest first. */
  default List<Receipt> listHolds(OffsetDateTime before, int limit) throws Exception {
    throw new RejectionException(Code.UNSUPPORTED, "the adapter lists no holds");
  }

  /** Checks a credit before its money is taken from the payer. */
  default Account validate(Validation credit, Context context) throws Exception {
    throw Failure.notImplemented();
  }

  /** Opens a funded account for the conformance kit. It is served only with SANDBOX=1. */
  default Account openSandboxAccount(String account, SandboxAccount opening) throws Exception {
    throw Failure.notImplemented();
  }

  /** Sets an account's status for the conformance kit. It is served only with SANDBOX=1. */
  default Account setSandboxStatus(String account, Status status) throws Exception {
    throw Failure.notImplemented();
  }
}
