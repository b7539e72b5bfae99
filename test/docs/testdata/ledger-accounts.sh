terminal dev --temporary
block 'account open'
has ada-1 100.00
