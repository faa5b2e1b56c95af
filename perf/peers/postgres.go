package main

import (
	"context"
	"errors"
	"fmt"
	"iter"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
	"golang.org/x/sys/unix"
)

const (
	// postgresConnections is enough for group commits. More backends only compete for the cores.
	postgresConnections = 32
	nobody              = 65534
)

// postgres uses pgx, with its pool and its prepared statements. fsync and synchronous_commit are on by default.
type postgres struct {
	address string
	pool    *pgxpool.Pool
}

func (p *postgres) configure(s *session, directories []string) ([]*process, error) {
	ports, err := s.freePorts(1)
	if err != nil {
		return nil, err
	}
	p.address = loopback(ports[0])
	data := filepath.Join(directories[0], "data")
	node := &process{directory: directories[0], readyText: "ready to accept connections", quit: syscall.SIGQUIT, command: []string{"postgres", "-D", data}}
	if os.Geteuid() == 0 { // PostgreSQL does not run as root.
		node.user = &syscall.Credential{Uid: nobody, Gid: nobody}
		if err := errors.Join(os.Chmod(s.directory, 0o711), os.Chown(node.directory, nobody, nobody)); err != nil {
			return nil, err
		}
	}
	initdb := exec.Command("initdb", "--no-sync", "--auth=trust", "--username=peers", "--locale=C", data)
	initdb.Dir, initdb.SysProcAttr = node.directory, &syscall.SysProcAttr{Credential: node.user}
	if text, err := initdb.CombinedOutput(); err != nil {
		return nil, fmt.Errorf("initdb %s failed: %w: %s", data, err, text)
	}
	var machine unix.Sysinfo_t
	if err := unix.Sysinfo(&machine); err != nil {
		return nil, err
	}
	memoryMb := uint64(machine.Totalram) * uint64(machine.Unit) >> 20
	for _, setting := range []string{"listen_addresses=127.0.0.1", fmt.Sprint("port=", ports[0]), "unix_socket_directories=",
		fmt.Sprintf("shared_buffers=%dMB", memoryMb/4), fmt.Sprintf("effective_cache_size=%dMB", memoryMb*3/4),
		"max_wal_size=8GB", "min_wal_size=1GB", "checkpoint_timeout=30min", "random_page_cost=1.1", "jit=off"} {
		node.command = append(node.command, "-c", setting)
	}
	return []*process{node}, nil
}

func (p *postgres) connect() (err error) {
	p.pool, err = pgxpool.New(context.Background(),
		fmt.Sprintf("postgres://peers@%s/postgres?sslmode=disable&pool_max_conns=%d", p.address, postgresConnections))
	return err
}

func (p *postgres) disconnect() {
	if p.pool != nil {
		p.pool.Close()
	}
}

func (p *postgres) open(ctx context.Context, name, _ string) (store, error) {
	table := pgx.Identifier{name}.Sanitize()
	schema := "(key text, version integer, value text not null, primary key (key, version)); create table if not exists commands (id text primary key)"
	if name == lookupsName {
		schema = "(key text, version integer, value text not null, customer text)" // fill adds the indexes, which is faster.
	}
	_, err := p.pool.Exec(ctx, "create table "+table+schema)
	return &eventTable{p, name, "select version, value from " + table + " where key = $1 order by version",
		"insert into " + table + " values ($1, $2, $3)",
		"select (select value from " + table + " where key = wanted order by version desc limit 1) from unnest($1::text[]) wanted"}, err
}

func (p *postgres) finishFill(t *trial) {
	for _, statement := range []string{"vacuum (freeze, analyze)", "checkpoint"} {
		t.step(statement, func(ctx context.Context) error {
			_, err := p.pool.Exec(ctx, statement)
			return err
		})
	}
}

func (p *postgres) tableBytes(ctx context.Context) (bytes float64, err error) {
	err = p.pool.QueryRow(ctx, "select sum(pg_total_relation_size(relid))::float8 from pg_stat_user_tables").Scan(&bytes)
	return bytes, err
}

// eventTable has a row per event. Its primary key rejects a second append after the same version.
type eventTable struct {
	*postgres
	name                          string
	loadSql, appendSql, latestSql string
}

func (e *eventTable) fill(ctx context.Context, events iter.Seq[event]) error {
	next, stop := iter.Pull(events)
	defer stop()
	columns := []string{"key", "version", "value"}
	if e.name == lookupsName {
		columns = append(columns, "customer")
	}
	_, err := e.pool.CopyFrom(ctx, pgx.Identifier{e.name}, columns, pgx.CopyFromFunc(func() ([]any, error) {
		if row, found := next(); found {
			return []any{row.key, row.version, row.value, row.customer}[:len(columns)], nil
		}
		return nil, nil
	}))
	if err == nil && e.name == lookupsName {
		_, err = e.pool.Exec(ctx, "alter table "+lookupsName+" add primary key (key, version); create index on "+lookupsName+" (customer)")
	}
	return err
}

func (e *eventTable) load(ctx context.Context, key string) (values []string, last version, err error) {
	var number int32
	var value string
	rows, _ := e.pool.Query(ctx, e.loadSql, key) // The rows also report the error.
	_, err = pgx.ForEachRow(rows, []any{&number, &value}, func() error {
		values = append(values, value)
		return nil
	})
	return values, version{number: uint64(number)}, err
}

func (e *eventTable) append(ctx context.Context, key string, after version, value []byte) (version, error) {
	_, err := e.pool.Exec(ctx, e.appendSql, key, int32(after.number+1), value)
	return version{number: after.number + 1}, err
}

// appendAll is one statement, and therefore one transaction and one round trip.
func (e *eventTable) appendAll(ctx context.Context, id string, changes []change) (versions []version, err error) {
	arguments, rows := []any{id}, []string{}
	for _, c := range changes {
		rows = append(rows, fmt.Sprintf("($%d, $%d, $%d)", len(arguments)+1, len(arguments)+2, len(arguments)+3))
		arguments, versions = append(arguments, c.key, int32(c.after.number+1), c.value), append(versions, version{number: c.after.number + 1})
	}
	_, err = e.pool.Exec(ctx, "with command as (insert into commands values ($1)) insert into "+pgx.Identifier{e.name}.Sanitize()+
		" values "+strings.Join(rows, ", "), arguments...)
	return versions, err
}

// keys has a constant limit, so that the server can reuse its plan.
func (e *eventTable) keys(ctx context.Context, prefix string, limit int) ([]string, error) {
	rows, _ := e.pool.Query(ctx, fmt.Sprint("select distinct key from "+lookupsName+" where key >= $1 and key < $2 order by key limit ", limit), prefix, prefix+"~")
	return pgx.CollectRows(rows, pgx.RowTo[string])
}

func (e *eventTable) byCustomer(ctx context.Context, customer string) ([]string, error) {
	rows, _ := e.pool.Query(ctx, "select value from "+lookupsName+" where customer = $1", customer)
	return pgx.CollectRows(rows, pgx.RowTo[string])
}

func (e *eventTable) latest(ctx context.Context, keys []string) ([]string, error) {
	rows, _ := e.pool.Query(ctx, e.latestSql, keys)
	return pgx.CollectRows(rows, pgx.RowTo[string])
}
