package backups

import (
	"cmp"
	"context"
	"crypto/ed25519"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"net/url"
	"os"
	"slices"
	"strings"

	"github.com/payhub/payhub/exporter/audit/verify"
	"github.com/payhub/payhub/exporter/elasticsearch"
	"github.com/payhub/payhub/exporter/file"
	"github.com/payhub/payhub/exporter/kafka"
	"github.com/payhub/payhub/hub/internal/cli/kit"
	"github.com/payhub/payhub/hub/internal/config"
	"github.com/payhub/payhub/hub/internal/durability/auditkey"
	"github.com/payhub/payhub/hub/internal/durability/eventtopics"
	"github.com/payhub/payhub/hub/internal/durability/exporters"
	"github.com/payhub/payhub/hub/internal/orders/inbox"
	"github.com/spf13/cobra"
)

// AuditCommand builds `payhub audit`.
func AuditCommand(a *kit.App) *cobra.Command {
	return kit.Group("audit", "tail, verify, replay and export the audit stream",
		"  payhub audit verify /var/lib/payhub/audit\n  payhub audit replay --payment 6f2d0c1e-… --config payhub.yaml --exporter kafka",
		auditTailCommand(a), auditVerifyCommand(a), auditReplayCommand(a), auditExportCommand(a), auditKeyCommand(a))
}

// auditReader reads back what a sink was sent.
type auditReader func(context.Context, verify.Reading) ([]verify.Source, error)

// auditReaders make readers from the settings of an entry of exporters, by its kind.
var auditReaders = map[string]func(settings map[string]any, exporter string) (auditReader, error){
	"elasticsearch": readerOf(func(s elasticsearch.Settings, _ string) auditReader { return s.Sources }),
	"file":          readerOf(func(s file.Settings, id string) auditReader { return folders([]string{cmp.Or(s.Dir, "audit")}, id) }),
	"kafka":         readerOf(func(s kafka.Settings, _ string) auditReader { return s.Sources }),
}

// folders reads what a file exporter has written.
func folders(dirs []string, exporter string) auditReader {
	return func(_ context.Context, reading verify.Reading) ([]verify.Source, error) {
		return file.Sources(dirs, exporter, reading)
	}
}

// readerOf makes a reader out of settings with koanf tags.
func readerOf[S any](reader func(S, string) auditReader) func(map[string]any, string) (auditReader, error) {
	return func(settings map[string]any, exporter string) (auditReader, error) {
		var typed S
		if err := config.Object(settings, &typed); err != nil {
			return nil, err
		}
		return reader(typed, exporter), nil
	}
}

// auditSource is where a command of audit reads.
type auditSource struct {
	a        *kit.App
	what     string
	config   string
	data     string
	exporter string
	keys     []string
	// topic is that of an export.
	topic string
}

// placesHelp says what a PLACE is.
const placesHelp = "PLACE is a file exporter's folder (list one per node), kafka://HOST:PORT/TOPIC[?payments=TOPIC], or " +
	" http(s)://HOST:PORT/PREFIX of Elasticsearch or OpenSearch. The default is the destination of the configured --exporter, " +
	"with its credentials."

func (s *auditSource) addFlags(c *cobra.Command) {
	c.Long = c.Short + ". " + placesHelp
	s.addConfigFlags(c)
	c.Flags().StringVar(&s.topic, "topic", "", "read this topic of payhub audit export, with the connection of the configured exporter")
	c.Flags().StringArrayVar(&s.keys, "public-key", nil, "public keys that payhub audit key prints, or a file with them; may be repeated; default: the keys of the configured node")
}

func (s *auditSource) addConfigFlags(c *cobra.Command) {
	c.Flags().StringVar(&s.config, "config", "", "configuration file, for the exporter's destination and the audit key (PAYHUB_CONFIG)")
	c.Flags().StringVar(&s.data, "data", "", "data folder of a node, for its audit key; default: engine.data of the configuration")
	c.Flags().StringVar(&s.exporter, "exporter", "", "id of the exporter; required if there are several")
}

// open finds the place that the command line means, and what its seals are verified with.
func (s *auditSource) open(c *cobra.Command, places []string) (reader auditReader, keys []ed25519.PublicKey, err error) {
	if reader, err = s.reader(c, places); err == nil {
		keys, err = s.publicKeys(c)
	}
	return reader, keys, err
}

// reader finds the place that the command line means.
func (s *auditSource) reader(c *cobra.Command, places []string) (auditReader, error) {
	if len(places) == 0 {
		return s.configured(c)
	}
	if s.topic != "" {
		return nil, kit.Usage(s.what, "--topic takes no PLACE", "name the configuration with --config")
	}
	if !strings.Contains(places[0], "://") {
		return folders(places, s.exporter), nil
	}
	kind, settings, err := placeSettings(places)
	if err != nil {
		return nil, kit.Usage(s.what, err.Error(), "see payhub "+s.what+" --help")
	}
	return s.make(kind, settings)
}

func (s *auditSource) make(kind string, settings map[string]any) (auditReader, error) {
	make, ok := auditReaders[kind]
	if !ok {
		return nil, kit.NotAvailable(s.what, "what an exporter of the kind "+kind+" writes cannot be read")
	}
	reader, err := make(settings, s.exporter)
	if err != nil {
		return nil, kit.Usage(s.what, err.Error(), "see docs/guides/integrate/audit.md")
	}
	return reader, nil
}

// placeSettings turns places of a command line into the settings of an exporter that writes there.
func placeSettings(places []string) (kind string, settings map[string]any, err error) {
	if len(places) > 1 {
		return "", nil, errors.New("only folders can be several")
	}
	u, err := url.Parse(places[0])
	if err != nil {
		return "", nil, fmt.Errorf("%s is not an address", places[0])
	}
	path := strings.Trim(u.Path, "/")
	switch u.Scheme {
	case "http", "https":
		settings = map[string]any{"url": u.Scheme + "://" + u.Host}
		if path != "" {
			settings["prefix"] = path
		}
		if password, ok := u.User.Password(); ok {
			settings["user"], settings["password"] = u.User.Username(), password
		}
		return "elasticsearch", settings, nil
	case "kafka":
		settings = map[string]any{"brokers": strings.Split(u.Host, ","), "topic": path}
		if u.Query().Has("payments") {
			settings["payments"], settings["paymentsTopic"] = true, u.Query().Get("payments")
		}
		return "kafka", settings, nil
	}
	return "", nil, fmt.Errorf("%s:// is not a supported location", u.Scheme)
}

// withPaymentEvents returns readers of a Kafka place together with a topic of payment events, which are links of the same chain: that
// of an export, and the default one. Either may be another exporter's, so they are only tried after a gap.
func (s *auditSource) withPaymentEvents(places []string) (readers []auditReader) {
	if len(places) == 0 {
		return nil
	}
	kind, settings, _ := placeSettings(places) // a folder has no kind
	if kind != "kafka" || settings["payments"] != nil {
		return nil
	}
	for _, topic := range []string{fmt.Sprint(settings["topic"], exportPaymentsSuffix), ""} {
		settings["payments"], settings["paymentsTopic"] = true, topic
		if reader, err := s.make(kind, settings); err == nil {
			readers = append(readers, reader)
		}
	}
	return readers
}

// configured gives the place of an exporter of the configuration.
func (s *auditSource) configured(c *cobra.Command) (auditReader, error) {
	_, entry, err := s.configuredEntry(c)
	if err != nil {
		return nil, err
	}
	if s.topic == "" {
		return s.make(entry.Kind, entry.Settings())
	}
	settings, err := exportTopicSettings(entry, s.topic)
	if err != nil {
		return nil, kit.Usage(s.what, err.Error(), "")
	}
	s.exporter += exportSuffix
	return settings.Sources, nil
}

// configuredEntry finds an exporter of the audit stream in the configuration.
func (s *auditSource) configuredEntry(c *cobra.Command) (loaded *config.Loaded, entry exporters.Entry, err error) {
	loaded, err = s.a.LoadConfig(c, s.config, nil)
	if err != nil {
		return nil, entry, err
	}
	found := map[string]exporters.Entry{}
	for _, settings := range loaded.Exporters {
		entry, err := exporters.ReadEntry(c.Context(), loaded, settings)
		if err != nil {
			return nil, entry, kit.Usage(s.what, "exporters: "+err.Error(), "see docs/guides/integrate/audit.md")
		}
		if entry.Kind != eventtopics.Kind {
			found[entry.ID] = entry
		}
	}
	ids := slices.Sorted(maps.Keys(found))
	if s.exporter == "" && len(ids) == 1 {
		s.exporter = ids[0]
	}
	entry, ok := found[s.exporter]
	switch {
	case len(ids) == 0:
		return nil, entry, kit.Usage(s.what, "no source was given, and the configuration has no exporter",
			"name a place, or the configuration with --config")
	case s.exporter == "":
		return nil, entry, kit.Usage(s.what, "the configuration has several exporters: "+strings.Join(ids, ", "), "name one with --exporter")
	case !ok:
		return nil, entry, kit.Usage(s.what, "there is no exporter "+s.exporter, "there is "+strings.Join(ids, ", "))
	}
	return loaded, entry, nil
}

// publicKeys are what seals are verified with.
func (s *auditSource) publicKeys(c *cobra.Command) (keys []ed25519.PublicKey, err error) {
	if keys, err = parsePublicKeys(s.what, s.keys); err != nil || len(keys) > 0 {
		return keys, err
	}
	loaded, err := s.a.LoadConfig(c, s.config, nil)
	if err != nil {
		return nil, err
	}
	loaded.Engine.Data = cmp.Or(s.data, loaded.Engine.Data)
	if keys, err = auditPublicKeys(loaded.Engine.Data, auditkey.File(&loaded.Config)); errors.Is(err, fs.ErrNotExist) {
		return nil, kit.Usage(s.what, "the public key is missing: "+err.Error(),
			"name the node's data folder with --data, or pass what payhub audit key prints to --public-key")
	} else if err != nil {
		return nil, kit.Failed(s.what, err.Error(), "")
	}
	return keys, nil
}

// parsePublicKeys reads the values of --public-key, each of which has keys or names a file with them.
func parsePublicKeys(what string, values []string) (keys []ed25519.PublicKey, err error) {
	for _, given := range slices.DeleteFunc(values, func(k string) bool { return k == "" }) {
		if text, err := os.ReadFile(given); err == nil {
			given = string(text)
		} else if errors.Is(err, fs.ErrPermission) {
			return nil, kit.Usage(what, "--public-key: "+err.Error(), "")
		}
		for line := range strings.SplitSeq(strings.TrimSpace(given), "\n") {
			key, err := inbox.ParsePublicKey(strings.TrimSpace(line))
			if err != nil {
				return nil, kit.Usage(what, "--public-key: "+err.Error(), "payhub audit key prints it")
			}
			keys = append(keys, key)
		}
	}
	return keys, nil
}
