package payhub.connector;

/**
 * Lets one delivery send to a target that neither deduplicates nor can be queried.
 *
 * @param ends the earliest System.nanoTime() at which another worker can get the job
 */
record Lease(Reporter reporter, long elementInstanceKey, long ends) {
  static final String SENT = "payhubSent";
  private static final String HINT =
      ". If it was not, set the task's variable " + SENT + " to false, and resolve the incident";

  /** Sends the request. */
  interface Execution<O> {
    Outcome<O> run() throws InterruptedException;
  }

  /** Marks the job, and then sends. Every later delivery sees a mark that was stored in time. */
  <O> Outcome<O> sendOnce(boolean wasSent, Execution<O> execution) throws InterruptedException {
    if (wasSent) {
      return new Outcome.Fatal<>("an earlier request may have been executed" + HINT);
    }
    if (!mark(true)) {
      return new Outcome.NotSent<>("the request cannot be announced");
    }
    if (System.nanoTime() - ends >= 0) {
      return new Outcome.Fatal<>(
          "the lease has ended, so another worker's request may have been executed" + HINT);
    }
    Outcome<O> outcome = execution.run();
    if (outcome instanceof Outcome.Unknown<O> unknown) {
      return new Outcome.Fatal<>("the request may have been executed: " + unknown.message() + HINT);
    }
    if (outcome instanceof Outcome.NotSent) {
      mark(false); // If this fails, the next delivery raises an incident.
    }
    return outcome;
  }

  private boolean mark(boolean isSent) throws InterruptedException {
    try {
      reporter.setLocal(elementInstanceKey, SENT, isSent);
      return true;
    } catch (RuntimeException e) {
      return false;
    }
  }
}
