# /usr/share/doc/payhub/payhub.example.yaml lists every setting with its default.
# Check this file with: payhub config show --config /etc/payhub/payhub.yaml
# Put secrets, such as PAYHUB_ENGINE_SECRET=…, into /etc/payhub/secrets.env with mode 0600.
engine:
  data: /var/lib/payhub
