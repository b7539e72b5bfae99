package network

import (
	"errors"
	"fmt"
	"net/netip"
	"os"
	"os/exec"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"time"
	"unsafe"
)

// Hosts is a closed network of machines with a delay between them. Each host is a network namespace with one tunnel device, and this
// process carries the packets between the devices, so the kernel needs no netem. Unlike Namespaces, it has no loopback addresses and
// no route to or from the test: programs run on a host through Enter. Nothing of it outlives this process.
type Hosts struct {
	hosts   []*host
	delay   time.Duration
	observe func(packet []byte)
	running sync.WaitGroup

	mu  sync.Mutex
	cut map[link]bool
}

type host struct {
	// holder is an idle process that keeps the namespace alive.
	holder *exec.Cmd
	device *os.File
}

// HostsMissing returns what this machine lacks for Hosts, or nil.
func HostsMissing() error {
	if os.Geteuid() != 0 {
		return errors.New("network namespaces need root")
	}
	for _, program := range []string{"ip", "nsenter", "unshare"} {
		if _, err := exec.LookPath(program); err != nil {
			return fmt.Errorf("%s is not installed (Debian: iproute2, util-linux)", program)
		}
	}
	if _, err := os.Stat(tunnelFactory); err != nil {
		return err
	}
	return run("", "unshare", "--net", "true")
}

// NewHosts makes a network in which every packet takes delay from one host to another. observe gets each IP packet that is sent, and
// must be safe for concurrent use.
func NewHosts(count int, delay time.Duration, observe func(packet []byte)) (*Hosts, error) {
	h := &Hosts{delay: delay, observe: observe, cut: map[link]bool{}}
	for id := range count {
		if err := h.add(id); err != nil {
			return nil, errors.Join(err, h.Close())
		}
	}
	for id := range count {
		h.running.Go(func() { h.relay(id) })
	}
	return h, nil
}

// Address returns a host's IP address, which is in the range that RFC 5737 reserves for documentation.
func (*Hosts) Address(id int) netip.Addr { return netip.AddrFrom4([4]byte{192, 0, 2, byte(10 + id)}) }

// Enter returns the command line that runs a command on a host. The command keeps the process id.
func (h *Hosts) Enter(id int, command ...string) []string {
	return append([]string{"nsenter", "--net", "--target", strconv.Itoa(h.hosts[id].holder.Process.Pid)}, command...)
}

func (h *Hosts) add(id int) error {
	added := &host{holder: exec.Command("sleep", "infinity")}
	added.holder.SysProcAttr = &syscall.SysProcAttr{Cloneflags: syscall.CLONE_NEWNET, Pdeathsig: syscall.SIGKILL}
	if err := added.holder.Start(); err != nil {
		return fmt.Errorf("make a network namespace: %w", err)
	}
	h.hosts = append(h.hosts, added)
	device, name, err := openTunnel()
	if err != nil {
		return err
	}
	added.device = device
	if err := run("", "ip", "link", "set", name, "netns", strconv.Itoa(added.holder.Process.Pid)); err != nil {
		return err
	}
	setup := fmt.Sprintf("link set lo up\naddress add %s/24 dev %s\nlink set %[2]s up\n", h.Address(id), name)
	return run(setup, h.Enter(id, "ip", "-batch", "-")...)
}

const tunnelFactory = "/dev/net/tun"

// openTunnel makes a device whose IP packets are read from and written to a file. The device exists until the file is closed.
func openTunnel() (device *os.File, name string, err error) {
	fd, err := syscall.Open(tunnelFactory, syscall.O_RDWR|syscall.O_NONBLOCK|syscall.O_CLOEXEC, 0)
	if err != nil {
		return nil, "", fmt.Errorf("open %s: %w", tunnelFactory, err)
	}
	request := struct { // the kernel's struct ifreq
		name  [syscall.IFNAMSIZ]byte
		flags uint16
		_     [22]byte
	}{flags: syscall.IFF_TUN | syscall.IFF_NO_PI}
	copy(request.name[:], "payhub%d") // the kernel fills in a free number
	_, _, errno := syscall.Syscall(syscall.SYS_IOCTL, uintptr(fd), syscall.TUNSETIFF, uintptr(unsafe.Pointer(&request)))
	if errno != 0 {
		return nil, "", errors.Join(fmt.Errorf("make a tunnel device: %w", errno), syscall.Close(fd))
	}
	return os.NewFile(uintptr(fd), tunnelFactory), strings.TrimRight(string(request.name[:]), "\x00"), nil
}

// relay delivers the packets of one host in their order, until its device is closed.
func (h *Hosts) relay(from int) {
	inFlight := make(chan piece, 4096)
	defer close(inFlight)
	h.running.Go(func() {
		for packet := range inFlight {
			time.Sleep(time.Until(packet.due))
			if device := h.route(from, packet.bytes); device != nil {
				_, _ = device.Write(packet.bytes) // a network may lose a packet
			}
		}
	})
	for {
		const mtu = 1500
		buffer := make([]byte, mtu)
		n, err := h.hosts[from].device.Read(buffer)
		if err != nil {
			return
		}
		h.observe(buffer[:n])
		inFlight <- piece{buffer[:n], time.Now().Add(h.delay)}
	}
}

// route returns the device that gets a packet, or nil if the packet is lost.
func (h *Hosts) route(from int, packet []byte) *os.File {
	const ipv4, headerLength = 4, 20
	if len(packet) < headerLength || packet[0]>>4 != ipv4 {
		return nil
	}
	destination := netip.AddrFrom4([4]byte(packet[16:20]))
	h.mu.Lock()
	defer h.mu.Unlock()
	for to, receiver := range h.hosts {
		if h.Address(to) == destination && !h.cut[link{from, to}] {
			return receiver.device
		}
	}
	return nil
}

// Isolate silently drops the packets between a host and the given others, in both directions.
func (h *Hosts) Isolate(id int, from ...int) {
	h.mu.Lock()
	defer h.mu.Unlock()
	for _, other := range from {
		h.cut[link{id, other}], h.cut[link{other, id}] = true, true
	}
}

// Heal delivers all packets again.
func (h *Hosts) Heal() {
	h.mu.Lock()
	defer h.mu.Unlock()
	clear(h.cut)
}

// Close removes the network. Programs that still run on a host lose their connections.
func (h *Hosts) Close() error {
	var errs []error
	for _, host := range h.hosts {
		if host.device != nil {
			errs = append(errs, host.device.Close())
		}
		errs = append(errs, host.holder.Process.Kill())
		_ = host.holder.Wait() // it reports the kill
	}
	h.running.Wait()
	return errors.Join(errs...)
}
