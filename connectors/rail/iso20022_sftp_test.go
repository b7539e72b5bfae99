package rail_test

import (
	"bytes"
	"context"
	"crypto/ed25519"
	"encoding/pem"
	"io"
	"net"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"golang.org/x/crypto/ssh"

	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/connectors/rail/iso20022"
)

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func sshKey(seed byte) (private, public string) {
	key := ed25519.NewKeyFromSeed(bytes.Repeat([]byte{seed}, ed25519.SeedSize))
	private = string(pem.EncodeToMemory(must(ssh.MarshalPrivateKey(key, ""))))
	return private, string(ssh.MarshalAuthorizedKey(must(ssh.NewPublicKey(key.Public()))))
}

// openSSH starts a real sshd for each connection, as inetd does.
type openSSH struct {
	iso20022.SFTP
	// cutAfter is the number of a client's bytes after which a new connection is cut. Zero means never.
	cutAfter atomic.Int64
}

func (s *openSSH) rail(t *testing.T, change func(*iso20022.SFTP)) fileRail {
	return openBank(t, iso20022.Options{Now: func() time.Time { return fridayNoon }}, func(settings *iso20022.Settings) {
		settings.Portal, settings.SFTP = false, s.SFTP
		if change != nil {
			change(&settings.SFTP)
		}
	})
}

func TestASilentSFTPServerDoesNotOutlastTheDeadline(t *testing.T) {
	listener := must(net.Listen("tcp", "127.0.0.1:0"))
	defer listener.Close()
	_, pinned := sshKey(1)
	server := openSSH{SFTP: iso20022.SFTP{
		Address: listener.Addr().String(), HostKeys: []string{pinned}, User: "u", Password: "p", UploadFolder: "in", DownloadFolder: "out",
	}}
	ctx, cancel := context.WithCancel(t.Context())
	var serving sync.WaitGroup
	serving.Go(func() {
		conn := must(listener.Accept())
		defer conn.Close()
		_, _ = conn.Read(make([]byte, 1))
		cancel()
		_, _ = io.Copy(io.Discard, conn)
	})
	if got := server.rail(t, nil).Submit(ctx, submissionOf(1)).Result; got.State != rail.NotSent {
		t.Errorf("the result is %+v", got)
	}
	serving.Wait()
}
