// Answers of the API as the console reads them, with text() for every text that comes from outside. The test of hostile texts
// fills them all; with the names themselves they show every screen full.
const minute = 60_000;

/** Makes an answer for each path of the API. text(name, usual) gives a text from outside. */
export function answers(text = (_, usual) => usual, xml = '', now = Date.now()) {
  const key = n => String(2251799813685249n + BigInt(n));
  const transfer = (n, state, more = {}) => ({
    transactionId: text('transactionId', `0193d8e2-7c1${n}-7a40-9d2e-5b1f6c3a8e${String(n).padStart(2, '0')}`), processInstanceKey: key(n * 100), clientRefId: text('clientRefId', `INV-2026-00${40 + n}`),
    tenantId: text('tenantId', 'greenbank'), payeeTenantId: text('payeeTenantId', 'bluebank'), payer: text('payer', 'MSISDN:27710101999'), payee: text('payee', 'MSISDN:27713803912'),
    amount: ['10.50', '1250.00', '7.25', '98000.00', '42.00'][n % 5], currency: text('currency', 'USD'), state, startedAt: now - n * 7 * minute, changedAt: now - n * 7 * minute + 900,
    ...(state === 'COMMITTED' || state === 'ABORTED' ? { endedAt: now - n * 7 * minute + 480 } : {}), ...more,
    details: {
      payer: { partyIdType: 'MSISDN', partyId: text('partyId', '27710101999'), dfspId: text('dfspId', 'greenbank'), account: text('account', 'A-1001'), fee: '0.10', feeCurrency: 'USD' },
      payee: { partyIdType: 'MSISDN', partyId: text('partyId', '27713803912'), dfspId: text('dfspId', 'bluebank'), account: text('account', 'B-2002') },
      failedAttempts: 3, note: text('note', 'School fees'), quoteId: text('quoteId', 'q-77120'), code: text('code', ''),
      summary: {
        kind: text('kind', 'payout'), payerName: text('payerName', 'Grace Green'), payeeName: text('payeeName', 'Ben Blue'), receipt: text('receipt', 'R-77'),
        reasonCode: text('reasonCode', state === 'ABORTED' ? 'OWN_CODE' : ''),
      },
      debit: { amount: '10.60', currency: 'USD' },
      legs: [
        { id: text('id', 'payer'), side: 'debit', role: text('role', 'payer'), amount: { amount: '10.60', currency: 'USD' }, tenant: text('tenant', 'greenbank'), account: text('account', 'A-1001'), state: 'held', reference: text('reference', 'payment:hold') },
        { id: 'payee', side: 'credit', role: 'payee', amount: { amount: '10.50', currency: 'USD' }, tenant: 'greenbank', rail: text('rail', 'acme'), state: 'open', providerReference: text('providerReference', 'R-77') },
      ],
      movements: [
        { operation: 'hold', tenantId: text('tenantId', 'greenbank'), key: text('key', 'payment:hold'), outcome: 'done', reference: text('reference', 'H-5531') },
        { operation: 'credit', tenantId: text('tenantId', 'bluebank'), key: text('key', 'payment:credit'), outcome: state === 'COMMITTED' ? 'done' : 'unknown', reason: text('reason', 'the answer was lost') },
        ...(state === 'COMMITTED' ? [{ operation: 'book', tenantId: 'greenbank', key: 'payment:book', outcome: 'done', reference: 'B-5532' }] : []),
      ],
    },
  });
  const incident = { incidentKey: key(171), processInstanceKey: key(100), processDefinitionId: text('processDefinitionId', 'local-transfer'), elementId: 'credit_payee', jobKey: key(160), errorType: text('errorType', 'JOB_NO_RETRIES'), errorMessage: text('errorMessage', 'bluebank does not answer: connection refused'), createdAt: now - 4 * minute };
  const instance = { processInstanceKey: key(100), processDefinitionId: 'local-transfer', processDefinitionVersion: 3, processDefinitionKey: key(7), state: 'ACTIVE', hasIncident: true, startedAt: now - 7 * minute };
  const child = { ...instance, processInstanceKey: key(150), processDefinitionId: 'resolve-outcome', hasIncident: false, parentProcessInstanceKey: key(100) };
  const action = (n, state, kind, more = {}) => ({
    processInstanceKey: key(900 + n), state, changedAt: now - n * minute,
    action: { id: text('id', `0193d900-0000-7000-8000-00000000000${n}`), kind, by: text('by', 'ada'), reason: text('reason', 'bluebank is back'), at: new Date(now - n * 9 * minute).toISOString(), approval: state === 'WAITING', targets: [{ transactionId: text('transactionId', '0193d8e2'), processInstanceKey: key(100) }], variables: { note: text('variable', 'x') } },
    ...(state === 'DONE' ? { actionResult: { outcome: 'done', items: [{ transactionId: text('transactionId', '0193d8e2'), processInstanceKey: key(100), done: true, detail: text('detail', 'the incident is resolved') }] } } : {}), ...more,
  });
  const stuck = transfer(1, 'IN_DOUBT', { reason: text('reason', 'it is not known whether the payee is credited') });
  const late = transfer(9, 'COMMITTED', { late: { endedAs: 'ABORTED', changedAt: now - 2 * minute, reason: text('reason', 'the scheme reports success after the payment was given up: the payer is debited now'), inboundKey: text('key', '3f9ac1d2e4b5'), processInstanceKey: key(950) } });
  const transfers = [stuck, transfer(2, 'COMMITTED'), transfer(3, 'RESERVED'), transfer(4, 'COMMITTED'), transfer(5, 'ABORTED', { reason: text('reason', 'less is available than is asked for') }), transfer(6, 'COMMITTED'), transfer(7, 'COMMITTED')];
  const path = ['accepted', 'look_up_payer', 'payer_found', 'look_up_payee', 'payee_found', 'quote_transfer', 'quoted', 'hold_money', 'held', 'credit_payee'];
  const at = i => now - 7 * minute + i * 37;
  const events = path.flatMap((elementId, i) => {
    const e = { elementId, key: key(101 + i * 3), scopeKey: key(100), type: 'SERVICE_TASK' };
    const left = elementId === 'credit_payee' ? [] : [{ ...e, kind: 'COMPLETED', at: at(i) + 31 }];
    return [{ ...e, kind: 'ENTERED', at: at(i) }, ...(elementId === 'hold_money' ? [{ kind: 'VARIABLE', at: at(i), key: key(500), scopeKey: key(100), name: text('name', 'hold'), value: { outcome: 'done', reference: text('value', 'H-5531') } }] : []), ...left];
  });
  events.unshift({ kind: 'VARIABLE', at: at(0), key: key(501), scopeKey: key(100), name: 'amount', value: { amount: '1250.00', currency: text('value', 'USD') } });
  for (let i = 0; i < 3; i++) events.push({ kind: 'JOB_FAILED', at: at(12) + i * 1000, elementId: 'credit_payee', key: key(160), value: text('error', 'connection refused') });
  events.push({ kind: 'INCIDENT', at: now - 4 * minute, elementId: 'credit_payee', key: key(171), value: incident.errorMessage });
  const detail = { ...instance, variables: [], incidents: [incident], jobs: [], timers: [{ timerKey: key(180), elementId: 'look_up_payer_late', dueAt: now + 25_000, repetitions: 1 }], subscriptions: [{ messageSubscriptionKey: key(190), elementId: 'credit_payee', messageName: text('messageName', 'operator-decision'), correlationKey: text('correlationKey', 'payment:credit'), createdAt: now }], called: [child] };
  const inbound = {
    processInstanceKey: key(700), key: text('key', '3f9ac1d2e4b5'), tenantId: text('tenantId', 'greenbank'), channel: text('channel', 'mojaloop'), source: text('source', 'purplebank'), name: text('name', 'transfer-fulfilled'), outcome: 'orphaned', open: true, since: now - 22 * minute, changedAt: now,
    status: { reason: text('reason', 'no payment has this key'), steps: [{ at: new Date(now - 22 * minute).toISOString(), what: text('what', 'published'), got: text('got', 'nobody waits'), by: text('by', 'ada'), note: text('note', 'looked') }] },
    facts: { amount: { amount: '1250.00', currency: text('currency', 'USD') }, payer: text('payer', '27710101999'), payee: text('payee', '27713803912'), state: text('state', 'COMMITTED') },
    message: { key: text('key', 'tr-99'), raw: { method: 'PUT', path: text('path', '/transfers/99'), headers: { [text('header', 'FSPIOP-Source')]: text('header', 'purplebank') }, body: text('body', '{"transferState":"COMMITTED"}'), receivedAt: new Date(now).toISOString() } },
    matches: [{ transfer: stuck, because: ['amount', 'payer', 'unsettled'] }],
  };
  const definition = { processDefinitionKey: key(7), processDefinitionId: text('processDefinitionId', 'local-transfer'), name: text('name', 'Transfer between two tenants of one hub'), version: 3, resourceName: text('resourceName', 'local-transfer.bpmn'), deployedAt: now - 600 * minute, active: 4, incidents: 1 };
  const batch = {
    batchId: text('batchId', '65999a78-d565-53c2-88de-7ff10d11ba98'), correlationId: text('correlationId', 'wages-may'), processInstanceKey: key(800), status: 'IN_PROGRESS', file: text('file', 'wages-may.csv'), payerFsp: text('payerFsp', 'greenbank'),
    createdAt: now - 3 * minute, total: 600, successful: 357, failed: 10, inDoubt: 1, ongoing: 232, cancelled: 0, amounts: [{ currency: text('currency', 'USD'), totalAmount: '150.00', successfulAmount: '89.25' }],
  };
  const list = items => ({ items });
  const sum = { count: 1, amount: '1.00' };
  const found = {
    id: 'b1', tenantId: text('tenantId', 'greenbank'), date: '2026-05-31', reconciliationId: 'r1', state: 'OPEN', owner: text('owner', 'amina'), openedAt: now, actions: ['dismiss'],
    break: { kind: 'missing-in-hub', source: 'statement', place: text('place', 'rail:acme'), transactionId: text('transactionId', 'X1'), detail: text('detail', 'unknown'), evidence: text('evidence', 'line 2') },
    notes: [{ actionId: 'a1', at: now, by: text('by', 'ada'), what: 'note', text: text('text', 'asked the bank') }],
  };
  const day = {
    tenantId: text('tenantId', 'greenbank'), date: '2026-05-31', state: 'DRAFT', reconciliationId: 'r1', readAt: now, endsAt: now, openBreaks: 0, changes: [], journal: [],
    withoutStatement: [text('place', 'rail:acme')], warnings: [text('warning', 'holds were not listed')], obstacle: text('obstacle', 'an earlier day is open'),
    positions: [{ place: text('place', 'books'), currency: 'USD', opening: '0', closing: '7', in: sum, out: sum, refunds: sum, fees: sum, suspense: sum, transfers: sum, adjustments: sum, inFlight: sum }],
  };
  return {
    overview: {
      volumes: { step: 300_000, total: { at: 0, committed: 0, aborted: 0, currencies: [] }, points: [{ at: 0, committed: 0, aborted: 0, currencies: [] }] },
      payments: { RECEIVED: 2, RESERVED: 5, COMMITTED: 18240, ABORTED: 312, IN_DOUBT: 1 }, openIncidents: 1, openMessages: 1, openBreaks: 1, latency: { count: 900, p50: 74, p90: 160, p99: 430 }, oldestWaiting: stuck,
      minutes: Array.from({ length: 60 }, (_, i) => ({ at: now - (59 - i) * minute, started: Math.round(12 + 9 * Math.sin(i / 7) + (i % 5)), ended: 12 })), partitions: [{ partition: 1, position: 918223, timestamp: now, writtenAt: now, lag: 140 }],
    },
    work: list([{ kind: text('kind', 'doubts'), count: 1, oldestAt: now - minute }]),
    items: {
      unreadable: [text('kind', 'batches')],
      items: [{
        id: 'x', kind: text('kind', 'doubts'), summary: text('summary', 'It waits.'), tenantId: text('tenantId', 'greenbank'), amounts: [], about: { transactionId: text('transactionId', 'x') },
        facts: { payerName: text('payerName', 'Ada'), report: text('report', 'no response'), file: text('file', 'wages.csv') },
        offers: [{ id: 'retry', label: text('label', 'Retry it'), inputs: [] }], unchecked: [{ id: 'decide', label: text('label', 'Decide'), error: text('error', 'no response') }],
      }],
    },
    whereabouts: { held: [{ role: text('role', 'payee'), account: text('account', 'B-2002'), amount: { amount: '1', currency: 'USD' } }], owed: [], linked: [] },
    money: { from: now, step: 300_000, unknownSteps: [], currencies: [{ currency: text('currency', 'USD'), in: { total: '1.00', steps: ['1.00'] }, out: { total: '0.00', steps: ['0.00'] } }] },
    rails: list([{ tenantId: text('tenantId', 'greenbank'), id: text('rail', 'acme') }]),
    cluster: {
      clusterSize: 3, partitionsCount: 2, replicationFactor: 3, version: '1.0', findings: [{ level: 'good', what: text('what', 'Both partitions have a leader and three healthy copies.') }],
      nodes: [0, 1, 2].map(nodeId => ({ nodeId, address: text('address', `10.0.0.${nodeId + 1}:26501`), version: '1.0', partitions: [1, 2].map(partitionId => ({ partitionId, role: nodeId === partitionId - 1 ? 'leader' : 'follower', healthy: true })) })),
      exporters: [{ exporterId: text('exporterId', 'kafka'), partitions: [{ partitionId: 1, position: 918223, lag: 120 }, { partitionId: 2, position: 900100, lag: 310_000, failure: text('failure', 'connection refused') }] }],
    },
    late: { ...late, instances: [{ ...instance, state: 'COMPLETED', hasIncident: false }], incidents: [], actions: [] },
    transfers: list(transfers), transfer: { ...stuck, instances: [instance, child], incidents: [incident], actions: [action(1, 'DONE', 'retry')] },
    incidents: list([incident]), instances: list([instance]), instance: detail, history: list(events),
    definitions: list([definition, { ...definition, processDefinitionKey: key(8), processDefinitionId: 'resolve-outcome', name: 'Find out what became of an operation', active: 0, incidents: 0 }]),
    definition: { ...definition, elements: [{ elementId: 'credit_payee', active: 4, incidents: 1, completed: 18240, terminated: 3 }, { elementId: 'hold_money', active: 0, incidents: 0, completed: 18556, terminated: 0 }] },
    xml,
    timeline: {
      timeline: [{ at: now, kind: 'wait', text: text('text', 'Settle: waits for its next attempt'), detail: text('detail', 'no response'), until: now }],
    },
    record: {
      refunds: [{ transactionId: text('transactionId', '0193d8e3'), amount: '2.50', state: 'ABORTED', reason: text('reason', 'the account is blocked'), startedAt: now }],
      refundable: '10.50', partialRefunds: true,
      callbacks: [{ processInstanceKey: key(600), url: text('url', 'https://shop.example/paid'), state: 'RETRYING', attempts: [{ at: now, delivered: false, error: text('error', 'status 503') }] }],
      journal: [{ sequence: 1, at: new Date(now).toISOString(), kind: 'ERROR', name: text('name', 'REJECTED'), variables: { errorMessage: text('value', 'screening failed') } }],
    },
    'job-types': list([
      { type: text('type', 'ams.credit'), open: 4, leased: 1, failed: 1, oldestAt: now - 4 * minute, workers: [{ name: text('worker', 'ams@hub-1'), lastSeen: now - 2000 }] },
      { type: text('type', 'send-sms'), open: 12, leased: 0, failed: 0, oldestAt: now - 30 * minute, workers: [] },
    ]),
    inbox: list([inbound]), message: inbound, actions: list([action(1, 'WAITING', 'refund'), action(2, 'DONE', 'retry'), action(3, 'REFUSED', 'cancel')]), action: action(1, 'WAITING', 'refund'),
    tenants: list([{ id: 'greenbank', ledger: true }]), breaks: list([found]), found, day,
    accounts: list([{ account: text('account', 'green-1'), displayName: text('displayName', 'Grace Green'), currency: 'USD', status: 'OPEN', balance: '1', held: '0', available: '1' }]),
    batches: { data: [batch] }, batch,
    held: list([{ ...batch, status: 'HELD' }]), preview: { ...batch, totals: [], rows: [], pages: 0 }, suspense: list(transfers),
    'failed-rows': {
      pages: 1,
      rows: [{
        row: 1, transactionId: 'x', payee: { partyIdentifier: text('payee', '1') }, amount: { amount: '1', currency: 'USD' },
        outcome: 'void', reason: text('reason', 'closed'),
      }],
    },
    search: { transfers, transactionRequests: [transfer(8, 'RECEIVED')], instances: [instance], incidents: [incident], inbound: [inbound], messages: [],
      rejections: [{
        requestId: text('requestId', 'req_1'), at: now, tenantId: text('tenantId', 'greenbank'), caller: text('caller', 'key:shop'), route: text('route', 'POST /v1/payments'),
        status: 400, code: text('code', 'invalid_request'), field: text('field', 'amount'), omitted: 2,
      }] },
  };
}

/** The answer for a path under /api/v1. */
export function answerFor(all, path) {
  const [what, key, more] = path.replace('/api/v1/', '').split('/');
  if (more) return all[more === 'money' ? 'whereabouts' : more];
  if (key === 'late' || key === 'held' || key === 'items') return all[key];
  const single = { transfers: 'transfer', instances: 'instance', definitions: 'definition', inbox: 'message', actions: 'action', batches: 'batch', breaks: 'found' }[what];
  return all[key ? single : what];
}
