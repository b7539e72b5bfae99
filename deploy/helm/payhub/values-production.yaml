# Single sign-on and roles, with everything else denied: helm install payhub . -f values-production.yaml
# Replace the provider and the groups. docs/guides/operate/access-control.md explains the roles.
# Add PAYHUB_GATEWAY_SECURITY_OIDC_CLIENT_SECRET and PAYHUB_GATEWAY_SECURITY_OIDC_SESSION_KEY to the Secret of secrets.existing.
config:
  gateway:
    security:
      mode: oidc
      oidc:
        issuer: https://login.bank.example/realms/bank
        audience: payhub
        groupsClaim: realm_access.roles
        clientId: payhub-console
        deviceClientId: payhub-cli
      apiKeys: /etc/payhub/keys/api/keys.json
      roles:
        - {role: viewer, groups: [payhub-viewers]}
        - {role: operator, groups: [payhub-operators]}
        - {role: approver, groups: [payhub-approvers]}
        - {role: deployer, groups: [payhub-deployers]}
        - {role: worker, groups: [payhub-workers]}
        - {role: administrator, groups: [payhub-administrators]}
        - {role: monitor, certificates: [prometheus]}

# The file that payhub apikey writes: kubectl create secret generic payhub-api-keys --from-file=keys.json
keys:
  api: payhub-api-keys
