package install

import (
	"bytes"
	"crypto/rand"
	"embed"
	"encoding/json"
	"errors"
	"fmt"
	"path"
	"slices"
	"strings"
	"text/template"

	"filippo.io/age"

	"github.com/payhub/payhub/internal/auth"
	"github.com/payhub/payhub/internal/auth/guard"
)

//go:embed templates
var templateFiles embed.FS

var templates = template.Must(template.New("").Funcs(template.FuncMap{"json": jsonText}).ParseFS(templateFiles, "templates/*"))

// jsonText writes a value as JSON, which YAML reads too.
func jsonText(value any) (string, error) {
	var text strings.Builder
	encoder := json.NewEncoder(&text)
	encoder.SetEscapeHTML(false)
	err := encoder.Encode(value)
	return strings.ReplaceAll(strings.TrimSpace(text.String()), `","`, `", "`), err
}

// Installation is the result of [Plan].
type Installation struct {
	// Files has the content of each file, by its path within Options.Dir. A path that ends with a slash is an empty folder.
	Files map[string][]byte
}

// tenant is a tenant's entry in the configuration.
type tenant struct {
	ID, Ledger string
	Systems    []accountSystem
}

// plan is what the templates read.
type plan struct {
	Options
	All                []node
	Entries            []tenant
	Factor, Partitions int
	// Store is the operations store, and Database the URL in which Schemas have to be created.
	Store, Database string
	Schemas         []string
	// OwnDatabase is true if the Compose file runs PostgreSQL.
	OwnDatabase, InS3       bool
	Password, Recipient     string
	Repository, Tag, Digest string
	// Project is the name of the Compose project, which no other installation has.
	Project string

	made Installation
	err  error
}

// Plan makes new keys and returns all files. Its errors name the flags of payhub init.
func Plan(o Options) (Installation, error) {
	o = o.withDefaults()
	if err := o.validate(); err != nil {
		return Installation{}, err
	}
	const replicas = 3
	p := &plan{
		Options: o, All: o.nodes(), Factor: min(o.Nodes, replicas), Partitions: o.Nodes, Store: "sqlite", InS3: o.inS3(),
		made: Installation{Files: map[string][]byte{}},
	}
	for name, content := range o.Kafka.Files() {
		p.share(name, content)
	}
	for _, step := range []func() error{p.addTenants, p.addBackupKey, p.addSharedKeys, p.addCertificates, p.addAPIKeys, p.addTexts} {
		if err := errors.Join(step(), p.err); err != nil {
			return Installation{}, err
		}
	}
	return p.made, nil
}

func (p *plan) addTenants() (err error) {
	address := p.Postgres
	p.OwnDatabase = address == "" && p.Target == Compose
	if p.OwnDatabase {
		address = "postgres://payhub:" + rand.Text() + "@postgres:5432/payhub?sslmode=disable"
	}
	var db *database
	if address != "" {
		if db, err = parseDatabase(address); err != nil {
			return err
		}
		p.Schemas, p.Password = []string{"payhub_operations", "payhub_previous"}, db.password
		p.Store, p.Database = db.in(p.Schemas[0]), db.address.String()
	}
	for _, id := range p.Tenants {
		t := tenant{ID: id, Systems: p.AccountSystems.of(id)}
		if db != nil {
			schema := "payhub_ledger_" + strings.NewReplacer(".", "_", "-", "_").Replace(strings.ToLower(id))
			if slices.Contains(p.Schemas, schema) {
				return fmt.Errorf("the tenant %q would share the schema %s with another: "+
					"choose ids that differ in more than case and punctuation", id, schema)
			}
			t.Ledger, p.Schemas = db.in(schema), append(p.Schemas, schema)
		}
		p.Entries = append(p.Entries, t)
	}
	return nil
}

// share gives every node a file.
func (p *plan) share(name string, content []byte) {
	for _, n := range p.All {
		p.made.Files[path.Join(n.Folder, name)] = content
	}
}

func (p *plan) addBackupKey() error {
	//lint:ignore SA1019 Debian's age cannot read a post-quantum key, and its keys could not be added beside one.
	identity, err := age.GenerateX25519Identity()
	if err != nil {
		return err
	}
	p.Recipient, p.made.Files["offline/backup-key.txt"] = identity.Recipient().String(), []byte(identity.String()+"\n")
	return nil
}

func (p *plan) addSharedKeys() error {
	for _, name := range []string{auditKeyFile, "hub.key", "mask.key"} {
		public, private, err := newSigningKey()
		if err != nil {
			return err
		}
		p.share(name, private)
		if name == auditKeyFile {
			p.made.Files[auditPublicFile] = public
		}
	}
	p.share(gossipKeyFile, []byte(newGossipKey()+"\n"))
	return nil
}

func (p *plan) addCertificates() error {
	nodes, err := newAuthority("payhub nodes", p.Now)
	if err != nil {
		return err
	}
	clients, err := newAuthority("payhub clients", p.Now)
	if err != nil {
		return err
	}
	issue := func(ca *authority, file, name string, hosts ...string) {
		issued, err := ca.issue(name, p.Now, hosts...)
		p.made.Files[file+".crt"], p.made.Files[file+".key"], p.err = issued.cert, issued.key, errors.Join(p.err, err)
	}
	for name, ca := range map[string]*authority{"nodes-ca": nodes, "clients-ca": clients} {
		p.made.Files["offline/"+name+".crt"], p.made.Files["offline/"+name+".key"] = ca.cert, ca.key
		p.share(name+".crt", ca.cert)
	}
	p.made.Files["ca.crt"] = clients.cert
	hosts := []string{"localhost", "127.0.0.1"}
	for _, n := range p.All {
		hosts = append(hosts, n.Public, n.Host)
	}
	slices.Sort(hosts)
	hosts = slices.DeleteFunc(slices.Compact(hosts), func(host string) bool { return host == "" })
	for _, n := range p.All {
		// This name binds a certificate to its node id. Pods share one that is valid for any id.
		name := n.Folder + ".payhub"
		if p.Target == Helm {
			name = "nodes.payhub"
		}
		issue(nodes, n.Folder+"/node", name, name)
		issue(clients, n.Folder+"/gateway", gatewayName, hosts...)
	}
	for _, name := range p.Users.all() {
		issue(clients, "users/"+name, name)
		p.render("users/"+name+".env", "client.env", map[string]any{"Plan": p, "User": name})
	}
	return nil
}

func (p *plan) addAPIKeys() error {
	var entries []guard.Key
	for _, id := range p.Tenants {
		secret, entry, err := guard.NewKey(id, auth.Assignment{Role: auth.PaymentClient, Tenants: []string{id}}, p.Now.Add(apiKeyLifetime))
		if err != nil {
			return err
		}
		entries = append(entries, entry)
		p.render("tenants/"+id+".env", "client.env", map[string]any{"Plan": p, "Token": secret})
	}
	text, err := json.MarshalIndent(entries, "", "  ")
	p.share("api-keys.json", append(text, '\n'))
	return err
}

func (p *plan) addTexts() error {
	for _, n := range p.All {
		data := map[string]any{"Plan": p, "Node": n}
		p.render(n.Folder+"/secrets.env", "secrets.env", data)
		p.render(n.Folder+"/payhub.yaml", "payhub.yaml", data)
		switch p.Target {
		case Systemd:
			p.render(n.Folder+"/install.sh", "install.sh", data)
			p.render(n.Folder+"/folders.conf", "folders.conf", data)
		case Compose: // Docker would create a missing folder for root
			p.made.Files["data/"+n.Folder+"/"] = nil
		}
	}
	if len(p.Schemas) > 0 {
		p.render("schemas.sql", "schemas.sql", p)
	}
	switch p.Target {
	case Local:
		p.render("start.sh", "start.sh", p)
	case Compose:
		p.Project = "payhub-" + strings.ToLower(rand.Text()[:10])
		p.render("compose.yaml", "compose.yaml", p)
		for _, folder := range p.All[0].Writable {
			if within, ok := strings.CutPrefix(folder.Source, p.Dir+"/"); ok {
				p.made.Files[within+"/"] = nil
			}
		}
		if p.OwnDatabase {
			p.made.Files["postgres.env"] = []byte("POSTGRES_PASSWORD=" + p.Password + "\n")
		}
	case Helm:
		p.addValues()
	}
	if len(p.Kafka.Brokers) > 0 {
		onThisMachine := node{Config: path.Join(p.Dir, p.All[0].Folder)}
		p.render("audit.yaml", "audit.yaml", map[string]any{"Plan": p, "Node": onThisMachine})
	}
	p.render("verify-audit.sh", "verify-audit.sh", p)
	p.render("README.md", "README.md", p)
	return nil
}

// addValues moves the configuration into the chart's values.
func (p *plan) addValues() {
	const file = "secrets/payhub.yaml"
	config := "  " + strings.ReplaceAll(strings.TrimSpace(string(p.made.Files[file])), "\n", "\n  ")
	delete(p.made.Files, file)
	image := imageForm.FindStringSubmatch(p.Image)
	p.Repository, p.Tag, p.Digest = image[1], image[2], image[3]
	p.render("values.yaml", "values.yaml", map[string]any{"Plan": p, "Config": config})
	p.render("create-secrets.sh", "create-secrets.sh", p)
}

func (p *plan) render(file, name string, data any) {
	var text bytes.Buffer
	p.err = errors.Join(p.err, templates.ExecuteTemplate(&text, name+".tmpl", data))
	p.made.Files[file] = text.Bytes()
}
