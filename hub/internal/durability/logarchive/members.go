package logarchive

import (
	"context"
	"errors"

	"github.com/payhub/payhub/engine/backup"
	"github.com/payhub/payhub/engine/cluster/placement"
	"github.com/payhub/payhub/engine/dataformat"
	"github.com/payhub/payhub/engine/record"
)

// latestConfiguration is the cluster's configuration with the highest version. A restored cluster has its members, and must begin above
// its version, or it would adopt their old disks from its log.
type latestConfiguration struct {
	version  int64
	document []byte
}

func configurationOf(base backup.Cluster) latestConfiguration {
	return latestConfiguration{version: base.ConfigurationVersion, document: base.Configuration}
}

func (l *latestConfiguration) follow(e Entry) error {
	for i := range e.Batch.Records {
		update, ok := e.Batch.Records[i].Value.(*record.ClusterConfiguration)
		if !ok || e.Batch.Records[i].Type != record.Event {
			continue
		}
		configuration, err := placement.Decode(update.Document, dataformat.Known())
		if err != nil {
			return err
		}
		if configuration.Version > l.version {
			l.version, l.document = configuration.Version, configuration.Encode()
		}
	}
	return nil
}

// Members returns the nodes that the cluster had where its archive ends or breaks. It reads only the archive of partition 1, which has
// the configuration, and none of the backup's files. Call it in place of [Replay.Plan].
func (r *Replay) Members(ctx context.Context) ([]placement.Member, error) {
	r.addPart(r.Base.Created)
	first := r.parts[0]
	var err error
	if first.manifest, err = backup.ReadManifest(ctx, r.Store, &r.Base, first.Partition); err != nil {
		return nil, err
	}
	if err := r.replaceMissingHead(ctx, first); err != nil {
		return nil, err
	}
	latest := configurationOf(r.Base)
	if r.checkHead(first) == "" {
		err = Read(ctx, r.Store, first.head, first.checkpoint(), latest.follow)
	}
	if _, isBreak := errors.AsType[*BreakError](err); err != nil && !isBreak { // The plan reports a break.
		return nil, err
	}
	configuration, err := placement.Decode(latest.document, dataformat.Known())
	if err != nil {
		return nil, err
	}
	return configuration.Members, nil
}
