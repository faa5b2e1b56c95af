package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"syscall"
	"time"
	"unsafe"

	"golang.org/x/sys/unix"
)

// A process is one server, measured from the outside through Linux.
type process struct {
	command, environment []string
	directory            string // contains "data" and "log"
	readyText            string
	user                 *syscall.Credential // nil for the current user
	quit                 syscall.Signal      // replaces SIGKILL for a server that must end its children

	running  *exec.Cmd
	exited   chan struct{}
	compiled map[string]time.Duration // by thread, because the JVM ends idle compiler threads
}

func (p *process) killSignal() syscall.Signal { return cmp.Or(p.quit, syscall.SIGKILL) }

func (p *process) start() error {
	log, err := os.Create(filepath.Join(p.directory, "log"))
	if err != nil {
		return err
	}
	defer log.Close()
	command := exec.Command(p.command[0], p.command[1:]...)
	command.Env = append(os.Environ(), p.environment...)
	command.Stdout, command.Stderr = log, log
	command.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: p.killSignal(), Credential: p.user}
	if err := command.Start(); err != nil {
		return err
	}
	exited := make(chan struct{})
	p.running, p.exited, p.compiled = command, exited, map[string]time.Duration{}
	go func() {
		command.Wait()
		close(exited)
	}()
	return nil
}

func (p *process) ready() error {
	if !strings.Contains(readText(filepath.Join(p.directory, "log")), p.readyText) {
		return errors.New("the server is not ready")
	}
	return nil
}

// failure returns an error with the end of the log if the server has exited by itself.
func (p *process) failure() error {
	select {
	case <-p.exited:
		log := readText(filepath.Join(p.directory, "log"))
		return fmt.Errorf("the server ended with %v: %s", p.running.ProcessState, log[max(0, len(log)-2000):])
	default:
		return nil
	}
}

func (p *process) stop(ctx context.Context, signal syscall.Signal) error {
	if p.running == nil {
		return nil
	}
	p.running.Process.Signal(signal)
	select {
	case <-p.exited:
		p.running, p.exited = nil, nil
		return nil
	case <-ctx.Done():
		return context.Cause(ctx)
	}
}

// family returns the ids of the server and its running children, such as PostgreSQL's backends.
func (p *process) family() []int {
	pids := []int{p.running.Process.Pid}
	files, _ := filepath.Glob("/proc/[0-9]*/stat")
	for _, file := range files {
		if stat := readText(file); statField(stat, 4) == pids[0] {
			pid, _ := strconv.Atoi(filepath.Base(filepath.Dir(file)))
			pids = append(pids, pid)
		}
	}
	return pids
}

// statField returns a field by its number in proc_pid_stat(5), or 0 if the process has ended.
func statField(stat string, number int) (value int) {
	if fields := strings.Fields(stat[strings.LastIndex(stat, ")")+1:]); len(fields) > number-3 {
		value, _ = strconv.Atoi(fields[number-3])
	}
	return value
}

// statTime adds the user time in the given field to the kernel time in the next one.
func statTime(stat string, number int) time.Duration {
	return time.Duration(statField(stat, number)+statField(stat, number+1)) * 10 * time.Millisecond
}

func cpuClock(pid int) time.Duration {
	var clock unix.Timespec
	unix.ClockGettime(int32(^pid<<3|2), &clock) // the id that clock_getcpuclockid(3) returns
	return time.Duration(clock.Nano())
}

// cpu returns the CPU time of all threads and of all children, running or ended, and the part that the JIT compiler used.
func (p *process) cpu() (total, jit time.Duration) {
	pid := p.running.Process.Pid
	for _, member := range p.family() {
		total += cpuClock(member)
	}
	total += statTime(readText(fmt.Sprintf("/proc/%d/stat", pid)), 16)
	threads, _ := filepath.Glob(fmt.Sprintf("/proc/%d/task/*/stat", pid))
	for _, thread := range threads {
		if stat := readText(thread); strings.Contains(stat, " CompilerThre) ") {
			p.compiled[thread] = statTime(stat, 14)
		}
	}
	for _, used := range p.compiled {
		jit += used
	}
	return total, jit
}

// counter sums a field of a file in /proc/PID over the server and its children.
func (p *process) counter(file, name string) (total float64) {
	for _, pid := range p.family() {
		var value float64
		_, rest, _ := strings.Cut(readText(fmt.Sprintf("/proc/%d/%s", pid, file)), "\n"+name+":")
		fmt.Sscan(rest, &value)
		total += value
	}
	return total
}

func (p *process) diskReads() float64 { return p.counter("io", "read_bytes") }

// memory returns the resident bytes without mapped files, which are page cache as the files of any other server are.
func (p *process) memory() float64 {
	return 1024 * (p.counter("status", "RssAnon") + p.counter("status", "RssShmem"))
}

// eachFile visits every data file once, even if it has several links, and skips files that the server deletes meanwhile.
func (p *process) eachFile(visit func(path string, stat *syscall.Stat_t) error) error {
	seen := map[uint64]bool{}
	return filepath.Walk(filepath.Join(p.directory, "data"), func(path string, file fs.FileInfo, err error) error {
		if err == nil && file.Mode().IsRegular() {
			if stat := file.Sys().(*syscall.Stat_t); !seen[stat.Ino] {
				seen[stat.Ino] = true
				err = visit(path, stat)
			}
		}
		if errors.Is(err, fs.ErrNotExist) {
			return nil
		}
		return err
	})
}

// disk returns the bytes of the allocated blocks.
func (p *process) disk() (bytes float64, err error) {
	err = p.eachFile(func(_ string, stat *syscall.Stat_t) error {
		bytes += float64(stat.Blocks * 512)
		return nil
	})
	return bytes, err
}

// evict drops the data files from the page cache, and returns the bytes that remain there because the server maps them.
func (p *process) evict() (cached float64, err error) {
	err = p.eachFile(func(path string, stat *syscall.Stat_t) error {
		file, err := os.Open(path)
		if err != nil {
			return err
		}
		defer file.Close()
		fd := int(file.Fd())
		if err := errors.Join(file.Sync(), unix.Fadvise(fd, 0, 0, unix.FADV_DONTNEED)); err != nil || stat.Size == 0 {
			return err
		}
		mapped, err := unix.Mmap(fd, 0, int(stat.Size), unix.PROT_READ, unix.MAP_SHARED)
		if err != nil {
			return err
		}
		defer unix.Munmap(mapped)
		pages := make([]byte, (len(mapped)+os.Getpagesize()-1)/os.Getpagesize())
		if _, _, errno := unix.Syscall(unix.SYS_MINCORE,
			uintptr(unsafe.Pointer(&mapped[0])), uintptr(len(mapped)), uintptr(unsafe.Pointer(&pages[0]))); errno != 0 {
			return errno
		}
		for _, page := range pages {
			cached += float64(int(page&1) * os.Getpagesize())
		}
		return nil
	})
	return cached, err
}

// programVersion returns the version of an installed server.
func programVersion(program, flag string) (string, error) {
	text, err := exec.Command(program, flag).Output()
	version := regexp.MustCompile(`\d+(\.\d+)+`).Find(text)
	if version == nil { // Mosquitto prints its version with an error status.
		return "", fmt.Errorf("cannot run %s: %v; install it, or omit it from --peers", program, err)
	}
	return string(version), nil
}

// readText returns an empty string for a missing file.
func readText(path string) string {
	text, _ := os.ReadFile(path)
	return string(text)
}
