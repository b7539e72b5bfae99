-- +goose Up
-- The instances that were started for the payee's side of a payment. A hook among them belongs to the payee's tenant.
CREATE TABLE payee_instances (
	instance_key BIGINT PRIMARY KEY
);
INSERT INTO payee_instances (instance_key)
	SELECT hook.key FROM instances AS caller
	JOIN instances AS hook ON hook.parent_key = caller.key AND hook.parent_key > 0
	JOIN histories ON histories.instance_key = hook.key
	WHERE caller.process_id = 'payment-hooks' AND histories.events LIKE '%' || chr(9) || '0' || chr(9) || '"role"' || chr(9) || '"payee"%';

-- +goose Down
DROP TABLE payee_instances;
