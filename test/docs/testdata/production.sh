block 'payhub init hub'
test -s hub/node-2/payhub.yaml
