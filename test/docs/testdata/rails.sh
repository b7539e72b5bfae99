terminal dev --temporary
block 'payout-1'
