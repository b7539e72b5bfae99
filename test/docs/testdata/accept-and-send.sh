in_terminals
block 'payhub dev --keys'
means 'phk_…' "$(eventually 'phk_[^[:space:]]+' cat dev.log)"
block '/balance'
printed '"available":"0.00"'
