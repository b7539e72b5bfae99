/** What a state means to an operator: nothing to do, somebody has to look, broken, on its way, or over without a need. */
export type Tone = 'good' | 'wait' | 'bad' | 'busy' | 'calm';

const tones: Record<string, Record<string, Tone>> = {
  payment: { RECEIVED: 'busy', RESERVED: 'busy', COMMITTED: 'good', IN_SUSPENSE: 'wait', IN_DOUBT: 'wait', ABORTED: 'calm' },
  request: { RECEIVED: 'busy', PENDING: 'busy', ACCEPTED: 'good', REJECTED: 'calm' },
  instance: { ACTIVE: 'busy', COMPLETED: 'good', INCIDENT: 'bad', TERMINATED: 'calm' },
  action: { WAITING: 'wait', RUNNING: 'busy', DONE: 'good', PARTLY: 'wait', FAILED: 'bad', REFUSED: 'calm', EXPIRED: 'calm', SUSPENDED: 'wait', CANCELLED: 'calm' },
  inbox: { orphaned: 'wait', late: 'wait', buffered: 'busy', correlated: 'good', started: 'good', forwarded: 'good', duplicate: 'calm' },
  batch: { HELD: 'wait', IN_PROGRESS: 'busy', COMPLETED: 'good', CANCELLED: 'calm' },
  task: { CREATED: 'wait', CREATING: 'busy', ASSIGNING: 'busy', UPDATING: 'busy', COMPLETING: 'busy', CANCELING: 'busy', COMPLETED: 'good' },
  run: { RUNNING: 'busy', CLEAN: 'good', BREAKS: 'wait', FAILED: 'bad', HELD: 'wait', ACCEPTED: 'calm', WITHDRAWN: 'calm' },
  case: { OPEN: 'wait', CLEARED: 'good', CLOSED: 'calm' },
  day: { DRAFT: 'calm', PENDING: 'wait', SIGNED: 'good', CHANGED: 'wait' },
  standing: { OPEN: 'good', FROZEN: 'wait' },
  outcome: { done: 'good', rejected: 'calm', unknown: 'wait', none: 'calm', open: 'busy' },
  leg: { done: 'good', held: 'busy', open: 'wait', idle: 'calm' },
  progress: { done: 'good', pending: 'busy', unsent: 'busy', open: 'wait' },
  refund: { PENDING: 'busy', IN_DOUBT: 'wait' },
  return: { reported: 'busy', booked: 'calm', matched: 'calm', open: 'wait' },
  callback: { PENDING: 'busy', RETRYING: 'wait', DELIVERED: 'good', FAILED: 'bad' },
  evaluation: { EVALUATED: 'good', FAILED: 'bad' },
  rail: { up: 'good', paused: 'wait', down: 'bad', idle: 'calm', failing: 'wait' },
  submission: { GATHERING: 'busy', SEALED: 'wait', SENT: 'busy', RECEIVED: 'busy', IN_DOUBT: 'wait', COMPLETED: 'good', REFUSED: 'bad' },
  incident: { OPEN: 'bad', RESOLVED: 'good' },
};

export const toneOf = (kind: string, value: string): Tone => tones[kind]?.[value] ?? 'calm';
