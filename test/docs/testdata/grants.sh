cat >payhub.yaml <<'END'
hub:
  tenants:
    - id: greenbank
      grants:
        - {process: bonus, version: v1, payer: green-1, payees: [{type: MSISDN, id: "27713803912", institution: bluebank}],
           limit: {period: month, amount: "250.00", currency: USD}}
    - id: bluebank
END
terminal dev --temporary --config payhub.yaml
process bonus '<serviceTask id="pay"><extensionElements><zeebe:taskDefinition type="payhub.payment.start"/><zeebe:ioMapping>
  <zeebe:input source="bonus" target="request.name"/><zeebe:input source="=amount" target="request.amount"/>
  <zeebe:input source="MSISDN" target="request.payee.partyIdType"/><zeebe:input source="bluebank" target="request.payee.fspId"/>
  <zeebe:input source="27713803912" target="request.payee.partyIdentifier"/></zeebe:ioMapping></extensionElements></serviceTask>'
block 'instance create bonus'
has green-1 975.00
