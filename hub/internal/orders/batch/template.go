package batch

// Template is a CSV file with the usual columns of a batch. It has no example row, because a forgotten one would be paid.
const Template = "request_id,payer_identifier_type,payer_identifier,payee_identifier_type,payee_identifier,payee_name," +
	"payee_dfsp_id,bank_code,amount,currency,note\r\n"
