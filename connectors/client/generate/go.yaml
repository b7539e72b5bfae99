package: client
generate:
  models: true
output-options:
  skip-prune: true
  name-normalizer: ToCamelCaseWithInitialisms
  prefer-skip-optional-pointer-with-omitzero: true
  type-mapping:
    string:
      formats:
        decimal: {type: decimal.Decimal, import: github.com/shopspring/decimal}
