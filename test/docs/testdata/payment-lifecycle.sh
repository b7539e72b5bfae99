terminal dev --temporary
means '6f2d0c1e-…' "$(payout wage 10)"
block 'payment return'
has green-1 999.50
