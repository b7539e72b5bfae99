package sdk

// offends: file-names
