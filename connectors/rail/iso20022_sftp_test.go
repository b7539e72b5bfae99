package rail_test

import (
	"bytes"
	"context"
	"crypto/ed25519"
	"encoding/pem"
	"fmt"
	"io"
	"net"
	"os"
	"os/exec"
	"os/user"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"golang.org/x/crypto/ssh"

	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/connectors/rail/iso20022"
	"github.com/payhub/payhub/internal/testkit"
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

func writeTo(t *testing.T, content string, path ...string) {
	t.Helper()
	if err := os.WriteFile(filepath.Join(path...), []byte(content), 0o600); err != nil {
		t.Fatal(err)
	}
}

// openSSH starts a real sshd for each connection, as inetd does.
type openSSH struct {
	iso20022.SFTP
	// cutAfter is the number of a client's bytes after which a new connection is cut. Zero means never.
	cutAfter atomic.Int64
}

func startOpenSSH(t *testing.T, settings ...string) *openSSH {
	program, err := exec.LookPath("sshd")
	if err != nil {
		program = "/usr/sbin/sshd"
	}
	folder, listener := t.TempDir(), must(net.Listen("tcp", "127.0.0.1:0"))
	hostKey, pinned := sshKey(1)
	clientKey, authorized := sshKey(2)
	writeTo(t, hostKey, folder, "host")
	writeTo(t, authorized, folder, "authorized")
	const config = "HostKey %s/host\nAuthorizedKeysFile %[1]s/authorized\nStrictModes no\nUsePAM no\nPasswordAuthentication no\n" +
		"KbdInteractiveAuthentication no\nDisableForwarding yes\nSubsystem sftp internal-sftp\nForceCommand internal-sftp\n"
	writeTo(t, fmt.Sprintf(config, folder)+strings.Join(settings, "\n"), folder, "config")
	if os.Getuid() == 0 { // As root, sshd needs the empty folder that its service would create.
		if err := os.MkdirAll("/run/sshd", 0o755); err != nil {
			t.Fatal(err)
		}
	}
	arguments := []string{"-f", filepath.Join(folder, "config"), "-E", filepath.Join(folder, "log")}
	if out, err := exec.Command(program, append(arguments, "-t")...).CombinedOutput(); err != nil {
		t.Fatalf("sshd cannot start (.ci/setup integration installs it): %v %s", err, out)
	}
	server := &openSSH{SFTP: iso20022.SFTP{
		Address: listener.Addr().String(), HostKeys: []string{pinned}, User: must(user.Current()).Username, PrivateKey: clientKey,
		UploadFolder: t.TempDir(), DownloadFolder: t.TempDir(),
	}}
	var serving sync.WaitGroup
	serving.Go(func() {
		for conn, err := listener.Accept(); err == nil; conn, err = listener.Accept() {
			serving.Go(func() { server.serve(conn, exec.Command(program, append([]string{"-i"}, arguments...)...)) })
		}
	})
	t.Cleanup(func() {
		_ = listener.Close()
		serving.Wait()
		if t.Failed() {
			t.Logf("%s", must(os.ReadFile(filepath.Join(folder, "log"))))
		}
	})
	return server
}

func (s *openSSH) serve(conn net.Conn, sshd *exec.Cmd) {
	defer conn.Close()
	sshd.Stdin, sshd.Stdout = conn, conn
	if limit := s.cutAfter.Load(); limit > 0 {
		sshd.Stdin = io.LimitReader(conn, limit)
	}
	_ = sshd.Run() // It fails whenever a client leaves without a goodbye.
}

func (s *openSSH) rail(t *testing.T, change func(*iso20022.SFTP)) fileRail {
	return openBank(t, iso20022.Options{Now: func() time.Time { return fridayNoon }}, func(settings *iso20022.Settings) {
		settings.Portal, settings.SFTP = false, s.SFTP
		if change != nil {
			change(&settings.SFTP)
		}
	})
}

func TestFilesAreExchangedWithOpenSSH(t *testing.T) {
	testkit.Integration(t)
	server, submission := startOpenSSH(t), submissionOf(500)
	visible := func() []string { return must(filepath.Glob(filepath.Join(server.UploadFolder, "[^.]*"))) }
	otherKey, otherPublic := sshKey(3)
	for want, change := range map[string]func(*iso20022.SFTP){
		"is not in hostKeys":     func(s *iso20022.SFTP) { s.HostKeys = []string{otherPublic} },
		"unable to authenticate": func(s *iso20022.SFTP) { s.PrivateKey = otherKey },
		"uploadFolder":           func(s *iso20022.SFTP) { s.UploadFolder += "/missing" },
		"the upload failed":      func(*iso20022.SFTP) { server.cutAfter.Store(100_000) },
	} {
		got := server.rail(t, change).Submit(t.Context(), submission).Result
		if got.State != rail.NotSent || !strings.Contains(got.Reason, want) || len(visible()) > 0 {
			t.Errorf("the result is %+v, want %q; the bank sees %v", got, want, visible())
		}
		server.cutAfter.Store(0)
	}

	bank := server.rail(t, nil)
	for range 2 {
		if got := bank.Submit(t.Context(), submission).Result; got.State != rail.Pending || len(visible()) != 1 {
			t.Fatalf("the result is %+v, and the bank sees %v", got, visible())
		}
	}
	if !bytes.Equal(must(os.ReadFile(visible()[0])), must(bank.WriteFile(submission)).Content) {
		t.Error("the bank has other bytes than the download")
	}
	if got := bank.Submit(t.Context(), submissionOf(1)).Result; got.State != rail.Unknown {
		t.Errorf("a rename that fails gives %+v", got)
	}
	readsOnlyCompleteFiles(t, bank.(rail.Mailbox), server.DownloadFolder)
}

func TestAServerWithOnlyGroupExchangeNeedsThatSetting(t *testing.T) {
	testkit.Integration(t)
	const groupExchange = "diffie-hellman-group-exchange-sha256"
	server := startOpenSSH(t, "KexAlgorithms "+groupExchange)
	got := server.rail(t, nil).Submit(t.Context(), submissionOf(1)).Result
	if got.State != rail.NotSent || !strings.Contains(got.Reason, groupExchange) {
		t.Errorf("with the defaults, the result is %+v", got)
	}
	bank := server.rail(t, func(s *iso20022.SFTP) { s.KeyExchanges = []string{groupExchange} })
	stored := submissionOf(1)
	stored.File = &rail.File{Name: "stored.pgp", Content: []byte("the stored bytes")}
	if got := bank.Submit(t.Context(), stored).Result; got.State != rail.Pending {
		t.Fatalf("the result is %+v", got)
	}
	if arrived := must(os.ReadFile(filepath.Join(server.UploadFolder, stored.File.Name))); !bytes.Equal(arrived, stored.File.Content) {
		t.Errorf("the bank has %s", arrived)
	}
}

func readsOnlyCompleteFiles(t *testing.T, mailbox rail.Mailbox, folder string) {
	deliver := func(name, content string, age time.Duration) {
		writeTo(t, content, folder, name)
		if err := os.Chtimes(filepath.Join(folder, name), fridayNoon, fridayNoon.Add(-age)); err != nil {
			t.Fatal(err)
		}
	}
	expect := func(want string) (names []string) {
		t.Helper()
		var contents []string
		names = must(mailbox.ListFiles(t.Context()))
		for _, name := range names {
			file := must(mailbox.FetchFile(t.Context(), name))
			contents = append(contents, file.Name+"="+string(file.Content))
		}
		if got := strings.Join(contents, " "); got != want {
			t.Fatalf("the mailbox has %q, want %q", got, want)
		}
		return names
	}
	for _, name := range []string{"old.xml", "old.xml.part", ".hidden.xml"} {
		deliver(name, "old", time.Hour)
	}
	deliver("new.xml", "ha", 0)
	expect("old.xml=old")
	deliver("new.xml", "half", 0)
	expect("old.xml=old")
	stalled := expect("old.xml=old new.xml=half")[1]
	deliver("new.xml", "half and half", 0)
	if _, err := mailbox.FetchFile(t.Context(), stalled); err == nil {
		t.Error("a name has changed its content")
	}
	expect("old.xml=old")
	expect("old.xml=old new.xml=half and half")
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
