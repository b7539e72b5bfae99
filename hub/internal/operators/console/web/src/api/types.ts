// Short names for the types of /api/v1. `make console` generates openapi.d.ts from hub/internal/operators/backoffice/openapi.yaml.
import type { components, operations } from './openapi';

export type Schemas = components['schemas'];

type Json<Message> = Message extends { content: { 'application/json': infer Body } } ? Body : never;

/** The body of an operation's response with status 200. */
export type Result<Id extends keyof operations> = operations[Id]['responses'] extends { 200: infer Ok } ? Json<Ok> : never;

/** What all pages of a list have in common. */
export interface List<T> { items: T[]; next?: string }

export type State = Schemas['PaymentState'];
export type Amount = Schemas['Amount'];
export type Movement = Schemas['Movement'];
export type Leg = Schemas['Leg'];
export type Suspense = Schemas['Suspense'];
export type Transfer = Schemas['Transfer'];
export type TransferDetail = Schemas['TransferDetail'];
export type PaymentRecord = Schemas['PaymentRecord'];
export type Return = NonNullable<Schemas['Details']['returns']>[number];

export const states: State[] = ['IN_DOUBT', 'RECEIVED', 'RESERVED', 'COMMITTED', 'ABORTED'];
export const requestStates: Schemas['RequestState'][] = ['RECEIVED', 'PENDING', 'ACCEPTED', 'REJECTED'];

export type Batch = Schemas['BatchSummary'];
export type StartedBatch = Schemas['BatchShown'];

/** The console replays variables from a history, whose events do not name their instance. */
export type Variable = Omit<Schemas['Variable'], 'processInstanceKey'>;
export type Incident = Schemas['Incident'];
export type OmittedSteps = Schemas['OmittedSteps'];
export type Event = Schemas['Event'];
export type Definition = Schemas['Definition'];
export type JobType = Schemas['JobType'];

export type Overview = Schemas['Overview'];
export type Work = Schemas['Work'];
export type WorkItem = Schemas['WorkItem'];
export type Offer = Schemas['Offer'];
export type MoneyPart = Schemas['MoneyPart'];
export type MoneyFlow = Schemas['MoneyFlow'];
export type Volume = Schemas['Volume'];
export type Volumes = Schemas['Volumes'];
export type Found = Schemas['Found'];
export type Inbound = Schemas['Inbound'];
export type Cluster = Schemas['Cluster'];

export type Action = Schemas['Action'];
export type Target = Schemas['Target'];
export type Fact = Schemas['Fact'];
export type Preview = Schemas['Preview'];
export type HeldStatement = Schemas['HeldStatement'];
export type StatementTarget = Schemas['StatementTarget'];
export type Booking = Schemas['Booking'];
export type BookingKind = Schemas['BookingKind'];
