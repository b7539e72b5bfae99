// What payhub answers, as far as the console reads it. Times are ms since the epoch, keys are texts: a number would lose digits.

export interface List<T> { items: T[]; next?: string }

export type State = 'RECEIVED' | 'RESERVED' | 'COMMITTED' | 'ABORTED' | 'IN_DOUBT';
export const states: State[] = ['IN_DOUBT', 'RECEIVED', 'RESERVED', 'COMMITTED', 'ABORTED'];

export const requestStates = ['RECEIVED', 'PENDING', 'ACCEPTED', 'REJECTED'] as const;

export type Outcome = 'done' | 'rejected' | 'unknown' | 'none';

export interface Party { partyIdType: string; partyId: string; dfspId: string; name?: string; account?: string; fee?: string; feeCurrency?: string }

export interface Movement {
  operation: 'hold' | 'credit' | 'book' | 'release' | 'reverse' | string;
  tenantId: string;
  key: string;
  outcome?: Outcome;
  reference?: string;
  code?: string;
  reason?: string;
  source?: string;
  /** These three are set for a payment with legs. An atomic transfer executes all legs, and names none. */
  leg?: string;
  rail?: string;
  state?: 'unsent' | 'open' | 'pending' | 'done' | 'rejected' | 'void';
  /** The operation is in doubt at a credit-only account system. */
  resendable?: boolean;
}

export interface Amount { amount: string; currency: string }

/** One debit or credit of a payment. */
export interface Leg {
  id: string;
  side: 'debit' | 'credit';
  role: string;
  amount: Amount;
  tenant: string;
  rail?: string;
  account?: string;
  state: 'idle' | 'open' | 'held' | 'done';
  reference?: string;
  providerReference?: string;
}

/** What a rail has undone. transactionId is the payment that books it. */
export interface Return {
  state: 'reported' | 'booked' | 'matched' | 'open';
  returnId?: string;
  transactionId?: string;
  amount?: Amount;
  reason?: string;
  problem?: string;
}

/** What a payment has put in one suspense account. */
export interface Suspense {
  tenantId: string;
  account: string;
  amount: Amount;
  remaining: Amount;
  assignable: boolean;
  exits: { transactionId: string; state: State; amount: Amount; account?: string }[];
}

/** What a list leads with. */
export interface Summary {
  kind: string;
  payerName?: string;
  payeeName?: string;
  receipt?: string;
  reasonCode?: string;
  duplicateOf?: string;
  undone?: 'RETURNED' | 'PARTLY_RETURNED' | 'REFUNDED' | 'PARTLY_REFUNDED';
}

export interface Transfer {
  transactionId: string;
  processInstanceKey: string;
  clientRefId: string;
  clientCorrelationId?: string;
  tenantId: string;
  payeeTenantId: string;
  payer: string;
  payee: string;
  amount: string;
  currency: string;
  /** It is a request to pay or a refund, whose state is one of requestStates; details.transferId is the payment that it led to. */
  request?: boolean;
  state: State;
  reason?: string;
  hasIncident: boolean;
  startedAt: number;
  changedAt: number;
  endedAt?: number;
  /** What has changed about it after its end; state and reason are of now. */
  late?: { endedAs: State; changedAt: number; reason: string; inboundKey: string; processInstanceKey?: string };
  details?: {
    payer: Party;
    payee: Party;
    summary?: Summary;
    code?: string;
    /** What the payment costs its payer, fees included. */
    debit?: Amount;
    legs?: Leg[];
    movements?: Movement[];
    quoteId?: string;
    failedAttempts: number;
    note?: string;
    createdBy?: string;
    returns?: Return[];
    returnOf?: string;
    suspense?: Suspense[];
    batchId?: string;
    batchRow?: number;
    originalTransactionId?: string;
    transferId?: string;
  };
}

/** A file of payments. total is the sum of the other numbers. */
export interface Batch {
  batchId: string;
  correlationId: string;
  processInstanceKey: string;
  status: 'HELD' | 'IN_PROGRESS' | 'COMPLETED' | 'CANCELLED';
  file: string;
  payerFsp: string;
  createdAt: number;
  total: number;
  successful: number;
  failed: number;
  inDoubt: number;
  ongoing: number;
  cancelled: number;
  skipped?: number;
  blocked?: number;
  notStopped?: number;
  returned?: number;
  refunded?: number;
  executeAt?: number;
  createdBy?: string;
  retryOf?: string;
  amounts: { currency: string; totalAmount: string; successfulAmount: string; returnedAmount?: string; refundedAmount?: string }[];
}
export interface BatchPage { data: Batch[]; next?: string }

export interface TransferDetail extends Transfer { instances: Instance[]; incidents: Incident[]; actions: Action[] }

/** A payment's refunds, callbacks and journal. Amounts are in the payment's currency, and absent if zero. */
export interface PaymentRecord {
  refunds: { transactionId: string; amount: string; state: State; reason?: string; startedAt: number; summary?: Summary }[];
  refunded?: string;
  refundable?: string;
  partialRefunds: boolean;
  callbacks: { processInstanceKey: string; url: string; state: string; attempts: { at: number; delivered: boolean; error?: string }[] }[];
  journal: { sequence: number; at: string; kind: string; name?: string; ref?: number; variables: unknown }[];
  incomplete?: boolean;
}

export interface Instance {
  processInstanceKey: string;
  processDefinitionId: string;
  processDefinitionVersion: number;
  processDefinitionKey: string;
  parentProcessInstanceKey?: string;
  parentElementInstanceKey?: string;
  businessId?: string;
  state: 'ACTIVE' | 'COMPLETED' | 'TERMINATED';
  hasIncident: boolean;
  startedAt: number;
  endedAt?: number;
}

export interface InstanceDetail extends Instance {
  variables: Variable[];
  incidents: Incident[];
  jobs: Job[];
  timers: Timer[];
  subscriptions: Subscription[];
  called: Instance[];
}

export interface Variable { variableKey: string; scopeKey: string; elementId?: string; name: string; value: unknown; changedAt: number }

export interface Incident {
  incidentKey: string;
  processInstanceKey: string;
  processDefinitionId: string;
  elementId: string;
  jobKey?: string;
  errorType: string;
  errorMessage: string;
  createdAt: number;
  resolvedAt?: number;
}

export interface Job {
  jobKey: string;
  processInstanceKey: string;
  elementId: string;
  type: string;
  worker?: string;
  retries: number;
  deadline?: number;
  createdAt: number;
  errorMessage?: string;
}

export interface Timer { timerKey: string; elementId: string; dueAt: number; repetitions: number }
export interface Subscription { messageSubscriptionKey: string; elementId: string; messageName: string; correlationKey: string; createdAt: number }

/** The value of a SHORTENED event lists these: finished instances of an element that the history no longer has. */
export interface OmittedSteps { elementId: string; type: string; completed: number; terminated: number }

export interface Event {
  kind: 'ENTERED' | 'COMPLETED' | 'TERMINATED' | 'VARIABLE' | 'JOB_FAILED' | 'INCIDENT' | 'INCIDENT_RESOLVED' | 'MESSAGE_CORRELATED' | 'SHORTENED';
  at: number;
  elementId?: string;
  type?: string;
  key?: string;
  scopeKey?: string;
  name?: string;
  value?: unknown;
}

export interface Definition {
  processDefinitionKey: string;
  processDefinitionId: string;
  name?: string;
  version: number;
  versionTag?: string;
  resourceName: string;
  deployedAt: number;
  active: number;
  incidents: number;
}
export interface ElementCount { elementId: string; active: number; incidents: number; completed: number; terminated: number }
export interface DefinitionDetail extends Definition { elements: ElementCount[] }

export interface JobType { type: string; open: number; leased: number; failed: number; oldestAt?: number; workers: { name: string; lastSeen: number }[] }

export interface Overview {
  volumes: Volumes;
  payments: Record<State, number>;
  minutes: { at: number; started: number; ended: number }[];
  latency: { count: number; p50: number; p90: number; p99: number };
  oldestWaiting?: Transfer;
  openIncidents: number;
  openMessages: number;
  openBreaks: number;
  partitions: { partition: number; position: number; timestamp: number; writtenAt: number; lag: number }[];
}

/** One kind of open work. If it is unknown, count is a lower bound. */
export interface Work { kind: string; count: number; oldestAt?: number; unknown?: boolean }

/** The amount of an unknown step is empty, and there is no total then. */
export interface MoneySeries { total?: string; steps: string[] }
export interface MoneyFlow { from: number; step: number; unknownSteps: number[]; currencies: { currency: string; in: MoneySeries; out: MoneySeries }[] }

export interface Found { transfers: Transfer[]; transactionRequests: Transfer[]; instances: Instance[]; incidents: Incident[]; inbound: Inbound[]; messages: unknown[]; others?: Hit[] }
export interface Hit { kind: 'batches' | 'actions' | 'breaks' | 'reconciliations'; id: string }

export interface Inbound {
  processInstanceKey: string;
  key: string;
  tenantId: string;
  channel: string;
  source: string;
  name: string;
  outcome: string;
  open: boolean;
  since: number;
  changedAt: number;
  status: { reason?: string; steps?: { at: string; what: string; got: string; by?: string; note?: string }[]; until?: string };
  facts: { amount?: { amount: string; currency: string }; payer?: string; payee?: string; state?: string };
  message?: { key: string; variables?: unknown; raw?: { method: string; path: string; headers?: Record<string, string>; body: string; receivedAt: string } };
  matches?: { transfer: Transfer; because: string[] }[];
}

export type ActionKind = 'retry' | 'resolve' | 'cancel' | 'set-variables' | 'move' | 'decide' | 'refund' | 'settle' | 'open-account' | 'fund' | 'block-account' | 'unblock-account' | 'approve-batch' | 'approve-new-rows' | 'recover' | 'skip-recovery' | 'assign-break' | 'note-break' | 'book' | 'accept-statement' | 'withdraw-statement' | 'sign-day' | 'migrate' | 'engine'
  | 'pause-rail' | 'resume-rail' | 'register-rail' | 'assign' | 'confirm-move' | 'apply-settings' | 'return'
  | 'disable-webhook' | 'stop-key' | 'seal-submission' | 'decide-submission' | 'upload-response';
export type ActionState = 'WAITING' | 'RUNNING' | 'DONE' | 'PARTLY' | 'FAILED' | 'REFUSED' | 'EXPIRED' | 'SUSPENDED' | 'CANCELLED';

type Money = { amount: string; currency: string };

export interface HeldStatement {
  by: string; checksum?: string; options: object; layout?: object; rows: number; totals?: Money[];
  balances?: { account?: string; opening: Money; closing: Money }[]; newAccounts?: string[];
}

export interface StatementTarget {
  reconciliationId: string; name?: string; held?: HeldStatement; openBreaks: number;
  breaks?: { breakId: string; kind: string; amount: { amount: string; currency: string } }[];
}

export interface Target { transactionId?: string; tenantId?: string; processInstanceKey?: string; incidentKey?: string; jobKey?: string; inboxKey?: string; account?: string; holder?: string; accountCode?: string; batchId?: string; breakId?: string; booking?: Booking; statement?: StatementTarget; despite?: string; day?: string; rail?: string; webhookId?: string }

export interface Action {
  processInstanceKey: string;
  state: ActionState;
  changedAt: number;
  action: {
    id: string; kind: ActionKind; by: string; reason: string; at: string; targets: Target[]; approval: boolean; until?: string; tenantId?: string; effect?: string;
    retries?: number; variables?: unknown; operation?: string; decision?: string; pending?: boolean; reference?: string; amount?: { amount: string; currency: string }; settle?: string; attach?: { target: string; name?: string };
    targetProcessDefinitionKey?: string; elements?: Record<string, string>;
  };
  approval?: { approve: boolean; by: string; reason: string; at: string };
  actionResult?: { outcome: string; items?: (Target & { done: boolean; detail: string; refundId?: string })[] };
}

export interface Preview { kind: ActionKind; touches: number; targets: Target[]; approval: boolean; effect: string }

export interface Cluster {
  clusterSize: number;
  partitionsCount: number;
  replicationFactor: number;
  version: string;
  findings: { level: 'good' | 'wait' | 'bad'; what: string; cure?: string }[];
  nodes: { nodeId: number; address: string; version: string; partitions: { partitionId: number; role: 'leader' | 'follower' | 'inactive'; healthy: boolean }[] }[];
  exporters: { exporterId: string; partitions: { partitionId: number; position: number; lag: number; failure?: string }[] }[];
}

export interface Sum { count: number; amount: string }

/** The payments that ended in a span of time. */
export interface Volume {
  at: number | string;
  committed: number;
  aborted: number;
  successRate?: number;
  currencies: { currency: string; committed: Sum; aborted: Sum }[];
}

export interface Volumes { step: number; total: Volume; points: Volume[] }

export type BookingKind = 'match' | 'credit' | 'return' | 'charge' | 'transfer' | 'write-off';

export interface Booking {
  kind: BookingKind | 'end-rule' | 'reversal';
  reverses?: BookingKind;
  place: string;
  amount?: { amount: string; currency: string };
  descriptionText?: string;
  reference?: string;
  rule?: { descriptionText: string; limit: string };
}
