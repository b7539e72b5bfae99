package backoffice

// Diagnosis lists what is unsafe or missing in an installation, as the node that responds sees it.
type Diagnosis struct {
	NodeID int `json:"nodeId"`
	// Findings has the errors first. It is empty if the installation is fit for production.
	Findings []DoctorFinding `json:"findings"`
	// Expiries are the certificates and keys that the node knows, the first to expire first.
	Expiries []Expiry `json:"expiries,omitempty"`
	// Advice lists the settings that payhub init turns on, and that this node lacks.
	Advice []DoctorAdvice `json:"advice,omitempty"`
	// Restore is zero unless the cluster was restored or set back.
	Restore RestoreStatus `json:"restore,omitzero"`
}

// The states of a [RestoreStatus].
const (
	RestoreSetBack        = "SET_BACK"
	RestoreAwaitsRecovery = "AWAITS_RECOVERY"
	RestoreRecovered      = "RECOVERED"
)

// RestoreStatus is how far the cluster's last restore has come. Times are in ms since the epoch, and 0 if they are unknown.
type RestoreStatus struct {
	State      string `json:"state"`
	BackupAt   int64  `json:"backupAt,omitempty"`
	RestoredAt int64  `json:"restoredAt,omitempty"`
	// TimeZones has the zone of each tenant's business days, by which the days to reconcile follow from the two times.
	TimeZones map[string]string `json:"timeZones,omitempty"`
}

// DoctorAdvice is a recommended setting. Reason describes what happens without it.
type DoctorAdvice struct {
	Setting string `json:"setting"`
	Reason  string `json:"reason"`
}

// Expiry is the lifetime of a certificate or a key. Times are in ms since the epoch, and 0 if there is none.
type Expiry struct {
	// Kind is certificate, peerCertificate, apiKey, signingKey or peerKey.
	Kind      string `json:"kind"`
	Name      string `json:"name"`
	CreatedAt int64  `json:"createdAt,omitempty"`
	// ExpiresAt is the next rotation for a signingKey.
	ExpiresAt int64 `json:"expiresAt,omitempty"`
	// Failing is true if the key cannot be checked or rotated. A finding has the cause.
	Failing bool `json:"failing,omitempty"`
}

// DoctorFinding is one problem with its fix.
type DoctorFinding struct {
	// Check names the subject, such as backup.
	Check string `json:"check"`
	// Level is error or warning.
	Level   string `json:"level"`
	Problem string `json:"problem"`
	Fix     string `json:"fix"`
}

// showDiagnosis serves GET /api/v1/doctor.
func (a *API) showDiagnosis(r *request) (any, error) {
	if err := r.plain(); err != nil {
		return nil, err
	}
	if a.cluster == nil {
		return a.doctor(r.Context(), nil), nil
	}
	cluster := a.judgedCluster(r.Context())
	return a.doctor(r.Context(), &cluster), nil
}
