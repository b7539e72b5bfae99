package payhub.client;

import payhub.client.model.Payment;

/** A payment is not final yet, and may still be paid. */
@SuppressWarnings("serial")
public final class WaitTimeoutException extends RuntimeException {
  private final Payment payment;

  WaitTimeoutException(Payment payment) {
    super("the payment " + payment.getId() + " is still " + payment.getState());
    this.payment = payment;
  }

  /** Returns the payment as it was last read. */
  public Payment payment() {
    return payment;
  }
}
