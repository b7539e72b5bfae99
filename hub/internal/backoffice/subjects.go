package backoffice

// performFunc records an operator's action, which is carried out once it has any approval that it needs.
type performFunc func(*request, plan) (any, error)

// subjects are the parts of the API. Each has only the dependencies that it needs, and no state of its own.
type subjects struct {
	work            *workAPI
	phee            *pheeAPI
	inbox           *inboxAPI
	transfers       *transferAPI
	transferActions *transferActions
	instances       *instanceAPI
	instanceActions *instanceActions
	batches         *batchAPI
	reconciliations *reconciliationAPI
	breaks          *breakAPI
	bookings        *bookingAPI
	dayCloses       *dayCloseAPI
	recoveries      *recoveryAPI
	settings        *settingsAPI
	ledgers         *ledgerAPI
	rails           *railAPI
	clients         *clientAPI
	places          *placeAPI
	payroll         *payrollAPI
}

func (a *API) subjects() (s subjects) {
	s.phee = &pheeAPI{store: a.store, maskers: a.maskers}
	s.inbox = &inboxAPI{store: a.store, exceptions: a.exceptions, perform: a.perform}
	s.transfers = &transferAPI{store: a.store, engine: a.engine, refunds: a.refunds, log: a.log, maskers: a.maskers, phee: s.phee}
	s.transferActions = &transferActions{
		store: a.store, engine: a.engine, refunds: a.refunds, assigner: a.assigner, perform: a.perform, bookExpired: a.bookExpired,
		intake: a.intake, systems: a.drafts.systems,
	}
	s.instances = &instanceAPI{store: a.store}
	s.instanceActions = &instanceActions{store: a.store, engine: a.engine, gate: a.gate, fourEyes: a.fourEyes, perform: a.perform}
	s.batches = &batchAPI{store: a.store, engine: a.engine, maskers: a.maskers}
	s.reconciliations = &reconciliationAPI{store: a.store, reconciler: a.reconciler, maskers: a.maskers, perform: a.perform}
	s.breaks = &breakAPI{store: a.store, exceptions: a.exceptions, now: a.now, perform: a.perform, inbox: s.inbox}
	s.bookings = &bookingAPI{breakAPI: s.breaks, transfers: s.transferActions, reconciler: a.reconciler, rails: a.rails, intake: a.intake}
	s.dayCloses = &dayCloseAPI{store: a.store, perform: a.perform}
	s.recoveries = &recoveryAPI{recoverySetup: a.recovery, log: a.log, perform: a.perform}
	s.settings = &settingsAPI{service: a.settings, perform: a.perform}
	s.ledgers = &ledgerAPI{ledgers: a.ledgers, perform: a.perform}
	s.rails = &railAPI{store: a.store, rails: a.rails, perform: a.perform}
	s.rails.submissions = &submissionAPI{service: a.submissions, perform: a.perform, action: a.action}
	s.clients = &clientAPI{clientSetup: a.clients, store: a.store, tenants: a.tenants, perform: a.perform}
	s.places = &placeAPI{store: a.store, directory: &a.directory, log: a.log, perform: a.perform, now: a.now}
	s.payroll = &payrollAPI{
		draftSetup: a.drafts, placeSetup: &a.placeSetup, store: a.store, engine: a.engine, tenants: a.tenants, now: a.now, perform: a.perform,
		intake: a.intake,
	}
	s.work = &workAPI{store: a.store, payroll: s.payroll, places: &a.placeSetup, log: a.log}
	return s
}
