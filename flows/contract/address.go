package contract

// Address is a structured postal address, with the meanings of ISO 20022. It is personal data, and masks cover a field that is
// named address. One that is not the zero value has at least a town and a country.
type Address struct {
	Street string `json:"street,omitempty"`
	// Building is the number of the house.
	Building string `json:"building,omitempty"`
	PostCode string `json:"postCode,omitempty"`
	Town     string `json:"town,omitempty"`
	// Region is a state, a province or a county.
	Region string `json:"region,omitempty"`
	// Country is a code of ISO 3166-1, such as CH.
	Country string `json:"country,omitempty"`
}
