package backup

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"
)

// chainedFormat is the format of a manifest whose parts are in a chain, so that an older payhub reports it as incompatible.
const chainedFormat = 3

const chainPrefix = "chain-"

func chainFolder(chain int64) string { return chainPrefix + folderOf(chain) }

func chainPartitionFolder(chain int64, partition int32) string {
	return fmt.Sprintf("%s%d/", chainFolder(chain), partition)
}

// uploadFolder has the parts that one backup has added to its chain. Each name is therefore written once.
func uploadFolder(m *Manifest) string {
	return chainPartitionFolder(m.Chain, m.Partition) + folderOf(m.ID)
}

var chainObject = regexp.MustCompile(`^` + chainPrefix + `\d{20}/\d+/\d{20}/.+/\d{6}$`)

// recipientsChecksum does not depend on the order of a store's recipients.
func recipientsChecksum(s Store) string {
	var keys []string
	for _, recipient := range keysOf(s).recipients {
		keys = append(keys, fmt.Sprint(recipient))
	}
	slices.Sort(keys)
	return fmt.Sprintf("%x", sha256.Sum256([]byte(strings.Join(keys, "\n"))))
}

// BeginInChain is [Begin] for a backup that shares files. It continues the chain of the newest complete backup, if that is of the same day
// in UTC and has the same recipients. Otherwise, or if the caller knows that the store is damaged, it starts a chain.
//
// So a backup without a chain closes the one before it. An operator takes such a backup after damage, which must not come back.
func BeginInChain(ctx context.Context, s Store, c Cluster, isDamaged bool) error {
	last, err := newestComplete(ctx, s)
	if err != nil {
		return err
	}
	c.Format, c.Chain, c.RecipientsSHA256 = format, c.ID, recipientsChecksum(s)
	const day = int64(24 * time.Hour / time.Millisecond)
	fits := last.RecipientsSHA256 == c.RecipientsSHA256 && last.Created/day == c.Created/day
	if last.Chain != 0 && fits && !isDamaged {
		c.Chain = last.Chain
	}
	return writeDocument(ctx, s, clusterName(c.ID), c)
}

// newestComplete returns zero if no backup is complete.
func newestComplete(ctx context.Context, s Store) (Cluster, error) {
	ids, err := IDs(ctx, s)
	if err != nil {
		return Cluster{}, err
	}
	for _, id := range slices.Backward(ids) {
		status, err := ReadStatus(ctx, s, id, Working{})
		if err != nil {
			return Cluster{}, err
		}
		if status.State == Completed {
			return ReadCluster(ctx, s, id)
		}
	}
	return Cluster{}, nil
}

// UploadInChain is [Upload] for a partition of the backup c, and leaves out the parts that the backup's chain has already. It returns
// the plain size of the others. It makes a whole copy if c has no chain, or if this node encrypts for other recipients than the chain.
func UploadInChain(ctx context.Context, s Store, c *Cluster, m Manifest, dir string, now func() int64) (uploaded int64, err error) {
	m.Chain = 0
	if c.RecipientsSHA256 == recipientsChecksum(s) {
		m.Chain = c.Chain
	}
	return upload(ctx, s, m, dir, now)
}

// sharedParts returns the parts that a new manifest may name, by their plain checksums. Each replica has files of its own, so it looks
// back as far as this node's last backup.
func sharedParts(ctx context.Context, s Store, m *Manifest) (map[string]Part, error) {
	if m.Chain == 0 {
		return nil, nil
	}
	present, err := listSorted(ctx, s, chainPartitionFolder(m.Chain, m.Partition))
	if err != nil {
		return nil, err
	}
	ids, err := IDs(ctx, s)
	if err != nil {
		return nil, err
	}
	shared := map[string]Part{}
	for _, id := range slices.Backward(ids) {
		if id < m.Chain || id >= m.ID {
			continue
		}
		var earlier Manifest
		err := readDocument(ctx, s, manifestName(id, m.Partition), &earlier)
		if err != nil && !isUnusable(err) {
			return nil, err
		}
		if err != nil || earlier.Chain != m.Chain {
			continue
		}
		for _, file := range earlier.Files {
			for _, part := range file.Parts {
				if _, isPresent := slices.BinarySearch(present, part.Object); isPresent {
					shared[part.SHA256] = part
				}
			}
		}
		if earlier.Node == m.Node {
			break
		}
	}
	return shared, nil
}

// isUnusable reports whether a document is missing, damaged or too new. Any other error is the store's.
func isUnusable(err error) bool {
	newer := (*NewerFormatError)(nil)
	return errors.Is(err, ErrNotFound) || isDamage(err) || errors.As(err, &newer)
}

// ExpireChains deletes each chain that has no backup left, and that no backup can therefore continue. It leaves each object whose name is
// not one that a chain has.
func ExpireChains(ctx context.Context, s Store) error {
	folders, err := s.Folders(ctx)
	if err != nil {
		return err
	}
	var chains []int64
	for _, folder := range folders {
		number, isChain := strings.CutPrefix(folder, chainPrefix)
		if chain, isNumber := numberOf(number); isChain && isNumber {
			chains = append(chains, chain)
		}
	}
	if chains, err = unusedChains(ctx, s, chains); err != nil {
		return err
	}
	for _, chain := range chains {
		err = errors.Join(err, expireChain(ctx, s, chain))
	}
	return err
}

func expireChain(ctx context.Context, s Store, chain int64) error {
	names, err := s.List(ctx, chainFolder(chain))
	if err != nil {
		return err
	}
	// A backup may have joined the chain just before its last one was deleted. If it has written or shared any of these objects,
	// its description is in the store by now.
	if unused, err := unusedChains(ctx, s, []int64{chain}); err != nil || len(unused) == 0 {
		return err
	}
	names = slices.DeleteFunc(names, func(name string) bool { return !chainObject.MatchString(name) })
	return each(ctx, names, s.Delete)
}

// unusedChains removes the chains that a backup may need. One whose description cannot be read may need any chain that began before it.
func unusedChains(ctx context.Context, s Store, chains []int64) ([]int64, error) {
	ids, err := IDs(ctx, s)
	if err != nil {
		return nil, err
	}
	for _, id := range ids {
		if len(chains) == 0 {
			break
		}
		c, err := ReadCluster(ctx, s, id)
		if err == nil {
			chains = slices.DeleteFunc(chains, func(chain int64) bool { return chain == c.Chain })
			continue
		}
		if !isUnusable(err) {
			return nil, err
		}
		names, err := s.List(ctx, folderOf(id))
		if err != nil {
			return nil, err
		}
		if slices.ContainsFunc(names, func(name string) bool { return isObjectOf(id, name) }) {
			chains = slices.DeleteFunc(chains, func(chain int64) bool { return chain <= id })
		}
	}
	return chains, nil
}
