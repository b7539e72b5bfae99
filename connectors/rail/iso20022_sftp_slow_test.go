//go:build slow

package rail_test

import (
	"bytes"
	"fmt"
	"io"
	"net"
	"os"
	"os/exec"
	"os/user"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/connectors/rail/iso20022"
)

func writeTo(t *testing.T, content string, path ...string) {
	t.Helper()
	if err := os.WriteFile(filepath.Join(path...), []byte(content), 0o600); err != nil {
		t.Fatal(err)
	}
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

func TestFilesAreExchangedWithOpenSSH(t *testing.T) {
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
