package backup

import (
	"context"
	"slices"
)

// StoredPart is a part of a file as an object of the store.
type StoredPart struct {
	Name string
	// Size is that of the plain content.
	Size int64
	// SHA256 is the checksum of the stored bytes. It is empty if an earlier release has encrypted them.
	SHA256    string
	IsMissing bool
}

// StoredParts lists the objects that a restore of a partition reads. It reads none of them, and needs no key.
func StoredParts(ctx context.Context, s Store, m *Manifest) ([]StoredPart, error) {
	folder := partitionFolder(m.ID, m.Partition)
	if m.Chain != 0 {
		folder = chainPartitionFolder(m.Chain, m.Partition)
	}
	names, err := listSorted(ctx, s, folder)
	if err != nil {
		return nil, err
	}
	var parts []StoredPart
	for _, file := range m.Files {
		for number, part := range file.Parts {
			name := m.objectOf(&file, number)
			_, isListed := slices.BinarySearch(names, name)
			stored := StoredPart{Name: name, Size: part.Size, SHA256: part.SHA256, IsMissing: !isListed}
			if m.Encrypted {
				stored.SHA256 = part.EncryptedSHA256
			}
			parts = append(parts, stored)
		}
	}
	return parts, nil
}

func listSorted(ctx context.Context, s Store, prefix string) ([]string, error) {
	names, err := s.List(ctx, prefix)
	slices.Sort(names) // Some servers list folder by folder.
	return names, err
}
