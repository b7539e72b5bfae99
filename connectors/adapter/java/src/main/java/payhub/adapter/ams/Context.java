package payhub.adapter.ams;

/**
 * The payment of a request, and for a credit the rail and the receipt with which its money has
 * arrived. Each may be null.
 */
public record Context(String transactionId, String rail, String receipt) {}
