package fineractdouble

// This file serves what an administrator has set up: one product, maker-checker for some commands, and a user of the head office whose
// permission ALL_FUNCTIONS bypasses it.

func showUser(*call) answer {
	return answer{200, map[string]any{"officeId": 1, "authenticated": true, "permissions": []string{"ALL_FUNCTIONS"}}}
}

func showMakerChecker(*call) answer {
	return answer{200, map[string]any{"name": "maker-checker", "enabled": true}}
}

func listApprovedCommands(*call) answer {
	return answer{200, []map[string]any{{"code": "DEPOSIT_SAVINGSACCOUNT", "selected": true}, {"code": "CREATE_CLIENT", "selected": true}}}
}

// chargesSetting gives the charges at a disbursement its payment type. It is off in a new Fineract.
const chargesSetting = "paymenttype-applicable-for-disbursement-charges"

func showChargesSetting(*call) answer {
	return answer{200, map[string]any{"name": chargesSetting, "enabled": true}}
}

func listProducts(*call) answer { return answer{200, []any{map[string]any{"id": 1}}} }

func showProduct(*call) answer {
	var mappings []any
	for id := range int64(PaymentTypes) {
		mappings = append(mappings, map[string]any{"paymentType": paymentType(id + 1), "fundSourceAccount": map[string]any{"id": id + 1}})
	}
	return answer{200, map[string]any{
		"id": 1, "name": "Wallet", "status": "loanProduct.active",
		"currency": shownCurrency("USD", false), "accountingRule": map[string]any{"id": 2},
		"paymentChannelToFundSourceMappings": mappings,
	}}
}
