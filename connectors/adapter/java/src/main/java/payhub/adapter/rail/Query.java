package payhub.adapter.rail;

import payhub.adapter.rail.model.Kind;

/**
 * Names an operation, which may never have been sent. providerReference is null after a lost
 * response, and refunds unless it is a refund.
 */
public record Query(
    String reference, String shortReference, Kind kind, String providerReference, String refunds) {}
