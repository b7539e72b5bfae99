package reconcile

import (
	"bufio"
	"cmp"
	"container/heap"
	"encoding/binary"
	"errors"
	"io"
	"os"
	"slices"
	"strings"
)

// sortedItem is the record of an item. Its key, kind and id identify it.
type sortedItem struct {
	key, id string
	kind    itemKind
	wanted  bool
	data    []byte
	// number counts the records in the order in which they were added.
	number uint64
}

func compareIdentities(a, b *sortedItem) int {
	if order := strings.Compare(a.key, b.key); order != 0 {
		return order
	}
	return cmp.Or(cmp.Compare(a.kind, b.kind), strings.Compare(a.id, b.id))
}

func compareRecords(a, b *sortedItem) int {
	return cmp.Or(compareIdentities(a, b), cmp.Compare(a.number, b.number))
}

const (
	// sortBuffer is how many bytes of records a sorter keeps in memory, and recordOverhead is what each takes beside its content.
	sortBuffer     = 1 << 20
	recordOverhead = 100
)

// sorter is an external merge sort. Whenever its buffer is full, it appends the buffer to a file as one sorted segment.
type sorter struct {
	folder string
	limit  int

	buffer []*sortedItem
	size   int
	added  uint64
	// file is nil until the first segment is written. ends has the offset at which each segment ends.
	file *os.File
	ends []int64
}

func (s *sorter) add(r sortedItem) error {
	r.number, s.added = s.added, s.added+1
	s.buffer, s.size = append(s.buffer, &r), s.size+len(r.key)+len(r.id)+len(r.data)+recordOverhead
	if s.size < s.limit {
		return nil
	}
	return s.spill()
}

func (s *sorter) spill() (err error) {
	if s.file == nil {
		if s.file, err = os.CreateTemp(s.folder, "items"); err != nil {
			return err
		}
	}
	slices.SortFunc(s.buffer, compareRecords)
	out := bufio.NewWriterSize(s.file, 64<<10)
	for _, r := range s.buffer {
		_, _ = out.Write(r.appendTo(out.AvailableBuffer())) // Flush returns the error.
	}
	if err := out.Flush(); err != nil {
		return err
	}
	end, err := s.file.Seek(0, io.SeekCurrent)
	s.buffer, s.size, s.ends = nil, 0, append(s.ends, end)
	return err
}

func (s *sorter) close() error {
	if s.file == nil {
		return nil
	}
	return errors.Join(s.file.Close(), os.Remove(s.file.Name()))
}

// each visits the records in order. Of those with one identity it visits the first, which is wanted if any of them is. visit may add
// records, which it then does not get.
func (s *sorter) each(visit func(*sortedItem) error) error {
	sources, err := s.open()
	if err != nil {
		return err
	}
	for len(sources) > 0 {
		first := sources[0].head
		for len(sources) > 0 && compareIdentities(first, sources[0].head) == 0 {
			first.wanted = first.wanted || sources[0].head.wanted
			if err := sources.advance(); err != nil {
				return err
			}
		}
		if err := visit(first); err != nil {
			return err
		}
	}
	return nil
}

// open returns the segments and the buffer, each at its first record.
func (s *sorter) open() (sources sourceHeap, err error) {
	var start int64
	for _, end := range s.ends {
		in := bufio.NewReaderSize(io.NewSectionReader(s.file, start, end-start), min(max(s.limit/len(s.ends), 4<<10), 64<<10))
		segment := &source{next: func() (*sortedItem, error) { return readRecord(in) }}
		if segment.head, err = segment.next(); err != nil {
			return nil, err
		}
		sources, start = append(sources, segment), end
	}
	if len(s.buffer) > 0 {
		slices.SortFunc(s.buffer, compareRecords)
		rest := slices.Clone(s.buffer[1:])
		sources = append(sources, &source{head: s.buffer[0], next: func() (r *sortedItem, _ error) {
			if len(rest) == 0 {
				return nil, io.EOF
			}
			r, rest = rest[0], rest[1:]
			return r, nil
		}})
	}
	heap.Init(&sources)
	return sources, nil
}

// source is a sorted sequence of records. next returns io.EOF after the last one.
type source struct {
	head *sortedItem
	next func() (*sortedItem, error)
}

// sourceHeap has the source with the lowest record first.
type sourceHeap []*source

func (h sourceHeap) Len() int           { return len(h) }
func (h sourceHeap) Less(i, j int) bool { return compareRecords(h[i].head, h[j].head) < 0 }
func (h sourceHeap) Swap(i, j int)      { h[i], h[j] = h[j], h[i] }
func (h *sourceHeap) Push(s any)        { *h = append(*h, s.(*source)) }

func (h *sourceHeap) Pop() any {
	last := (*h)[len(*h)-1]
	*h = (*h)[:len(*h)-1]
	return last
}

// advance drops the lowest record.
func (h *sourceHeap) advance() error {
	next, err := (*h)[0].next()
	switch {
	case errors.Is(err, io.EOF):
		heap.Pop(h)
	case err != nil:
		return err
	default:
		(*h)[0].head = next
		heap.Fix(h, 0)
	}
	return nil
}

// appendTo writes six unsigned varints, which are the number, the kind, the wanted flag and three lengths, and then key, id and data.
func (r *sortedItem) appendTo(out []byte) []byte {
	var wanted uint64
	if r.wanted {
		wanted = 1
	}
	for _, n := range [...]uint64{r.number, uint64(r.kind), wanted, uint64(len(r.key)), uint64(len(r.id)), uint64(len(r.data))} {
		out = binary.AppendUvarint(out, n)
	}
	return append(append(append(out, r.key...), r.id...), r.data...)
}

func readRecord(in *bufio.Reader) (_ *sortedItem, err error) {
	var header [6]uint64
	for i := range header {
		if header[i], err = binary.ReadUvarint(in); err != nil {
			return nil, cutOff(err, i > 0)
		}
	}
	keyEnd, idEnd := header[3], header[3]+header[4]
	content := make([]byte, idEnd+header[5])
	if _, err := io.ReadFull(in, content); err != nil {
		return nil, cutOff(err, true)
	}
	return &sortedItem{
		number: header[0], kind: itemKind(header[1]), wanted: header[2] == 1,
		key: string(content[:keyEnd]), id: string(content[keyEnd:idEnd]), data: content[idEnd:],
	}, nil
}

// cutOff keeps the end of a file within a record from passing for the end of its segment.
func cutOff(err error, isWithinRecord bool) error {
	if isWithinRecord && errors.Is(err, io.EOF) {
		return io.ErrUnexpectedEOF
	}
	return err
}
