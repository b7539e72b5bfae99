package backups

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/payhub/payhub/hub/internal/cli/kit"
	"github.com/payhub/payhub/hub/internal/durability/streamcopy"
)

// fetchFolders returns a folder below --fetch for each node, and none without that flag.
func (v *auditVerify) fetchFolders() (folders []string, err error) {
	if v.fetch == "" {
		return nil, nil
	}
	if v.exporter == "" || len(v.management) == 0 {
		return nil, kit.Usage(v.what, "--fetch needs --exporter, and the --management-address of each node", "")
	}
	for _, address := range v.management {
		folders = append(folders, filepath.Join(v.fetch, url.PathEscape(kit.BareAddress(strings.TrimSpace(address)))))
	}
	return folders, nil
}

// fetchStreams fills those folders. It runs after the heads were read, so that the copies reach them.
func (v *auditVerify) fetchStreams(ctx context.Context, folders []string) error {
	for i, folder := range folders {
		if err := v.fetchStream(ctx, strings.TrimSpace(v.management[i]), folder); err != nil {
			return kit.Failed(v.what, fmt.Sprintf("the files of %s were not copied: %v", v.management[i], err), "repeat it with a new folder")
		}
	}
	return nil
}

func (v *auditVerify) fetchStream(ctx context.Context, address, folder string) error {
	if err := os.MkdirAll(v.fetch, 0o700); err != nil {
		return err
	}
	node := *v.a
	node.HTTPAddress = address
	client, base, err := node.HTTPClient()
	if err != nil {
		return err
	}
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	stall := time.AfterFunc(kit.CallTimeout, func() { cancel(errors.New("the node has stopped sending")) })
	defer stall.Stop()
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, base+"/actuator/exporters/"+url.PathEscape(v.exporter)+"/files", nil)
	if err != nil {
		return err
	}
	response, err := client.Do(request)
	if err != nil {
		return err
	}
	defer response.Body.Close()
	if response.StatusCode != http.StatusOK {
		text, _ := io.ReadAll(io.LimitReader(response.Body, kit.MaxResponseBytes)) // The status alone is a reason too.
		return kit.Rejected("", response.StatusCode, text)
	}
	return streamcopy.Unpack(stallReader{response.Body, stall}, folder)
}

// stallReader postpones a timer while bytes arrive.
type stallReader struct {
	from  io.Reader
	stall *time.Timer
}

func (r stallReader) Read(p []byte) (int, error) {
	r.stall.Reset(kit.CallTimeout)
	return r.from.Read(p)
}
