package payhub.adapter.rail;

import java.time.OffsetDateTime;
import payhub.adapter.rail.model.Amount;
import payhub.adapter.rail.model.Capabilities;
import payhub.adapter.rail.model.Operation;
import payhub.adapter.rail.model.Party;
import payhub.adapter.rail.model.PartyResult;
import payhub.adapter.rail.model.ProviderFile;
import payhub.adapter.rail.model.QuoteRequest;
import payhub.adapter.rail.model.Reading;
import payhub.adapter.rail.model.Result;
import payhub.adapter.rail.model.Statement;
import payhub.adapter.rail.model.Submission;
import payhub.adapter.rail.model.SubmissionResult;

/**
 * Implement the nested interfaces that the provider has, in one bean. An exception or a timeout in
 * any method is an unknown outcome.
 *
 * <p>A method that sends is interrupted at its deadline, after which nothing may be sent. Use a
 * client that observes interrupts, such as the JDK's HttpClient.
 */
public interface Rail {
  /**
   * Sets the capabilities that no interface implies, such as idempotent and issuer. Each guarantee
   * is off until you declare it.
   */
  default void declare(Capabilities capabilities) {}

  /** The provider takes single payouts. */
  interface Payouts extends Rail {
    /** Pays a party. */
    Result payout(String reference, Operation operation) throws Exception;
  }

  /** The provider takes requests to pay. */
  interface Collections extends Rail {
    /** Requests money from a party. */
    Result collect(String reference, Operation operation) throws Exception;
  }

  /** The provider has a status query. */
  interface Queries extends Rail {
    /** Returns the state of a payout or a collection. */
    Result query(Query query) throws Exception;
  }

  /** The provider needs one-time passwords. */
  interface Authorizations extends Rail {
    /** Gives the provider the payer's password. */
    Result authorize(Query query, String otp) throws Exception;
  }

  /** The provider can stop a pending payout. */
  interface Cancellations extends Rail {
    /** Requests that a payout not be executed. Only a later query says whether it was. */
    void cancel(Query query) throws Exception;
  }

  /** The provider takes payouts in sets. Beside {@link Payouts}, it gets only batches. */
  interface Submissions extends Rail {
    /** Sends a set of payouts. Return {@link Results#received} once the provider has it. */
    SubmissionResult submit(String id, Submission submission) throws Exception;
  }

  /** The provider has a status query for submissions. */
  interface SubmissionQueries extends Submissions {
    /** Returns the members' results. The submission may never have been sent. */
    SubmissionResult querySubmission(String id, Submission submission) throws Exception;
  }

  /** The provider takes files. Without {@link Submissions}, operators carry them. */
  interface Files extends Rail {
    /** Writes the file of a submission. */
    ProviderFile writeFile(String id, Submission submission) throws Exception;

    /** Reads a file that an operator has uploaded. It must have no side effect. */
    Reading readFile(ProviderFile file) throws Exception;
  }

  /** The provider can look up a party. */
  interface Lookups extends Rail {
    /** Looks up a party before money moves. The bank code may be null. */
    PartyResult findParty(Party party, String bankCode) throws Exception;
  }

  /** The provider has a tariff. */
  interface Quotes extends Rail {
    /** Returns done with the charge that the provider will take, or rejected. */
    Result quote(QuoteRequest request) throws Exception;
  }

  /** The provider reports the tenant's balance. */
  interface Balances extends Rail {
    /** Returns the float that payouts draw on. */
    Amount balance() throws Exception;
  }

  /** The provider lists the movements of the tenant's account. */
  interface Statements extends Rail {
    /** Returns one page of the movements from start to before end. The cursor may be null. */
    Statement statement(OffsetDateTime start, OffsetDateTime end, String after) throws Exception;
  }

  /** The provider sends news to one address. */
  interface Webhooks extends Rail {
    /**
     * Passes the news to payhub, and returns the JSON of the acknowledgement. Verify the provider's
     * signature first, and throw {@link UnauthorizedException} if it is wrong.
     */
    Object webhook(Webhook request, Hub hub) throws Exception;
  }
}
