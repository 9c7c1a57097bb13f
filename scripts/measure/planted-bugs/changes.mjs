// Changes to a copy of examples/go-store. Each replacement is [file, old text, new text].
const MAIN = 'cmd/store/main.go';
const DATA = 'cmd/store/data.go';
const CONFIG = 'firedrill.config.mjs';

const declared = (code) => [MAIN, 'func check(', `${code}\n\nfunc check(`];
const atStart = (code) => [MAIN, '\tstate := &data', `${code}\n\tstate := &data`];

/** A configuration for a quick check: short runs, two clients, and no actions, disk errors, sleeps or last restart. */
export const LIGHT_LOAD = [
  [CONFIG, 'burstMax: 50', 'burstMax: 10'],
  [CONFIG, 'inFlight: 3', 'clients: 2'],
  [CONFIG, 'everyMs: 400', 'everyMs: 300'],
  [CONFIG, 'durationMs: 5_000', 'durationMs: 1_500, faultMsMax: 1_200, finalRestart: false'],
  [CONFIG, 'timeoutMs: 30_000', 'timeoutMs: 15_000'],
  [CONFIG, '[20, 8_192]', '[8, 20]'],
  [CONFIG, ", ...DISK_ERRORS, ...actions, 'thread.sleep'", ''],
  [CONFIG, ', packages }', ', packages, cores: 1 }'],
];

/**
 * The `symptom` says which failing seeds count for a bug.
 * A bug without a `fix` is fixed by leaving it out.
 */
export const BUGS = [
  {
    // A file is rewritten in place, and a node does not start if it is empty.
    name: 'empty-file',
    symptom: /loadLatest/,
    plant: [
      [DATA, '\treturn sink.Close()', '\treturn errors.Join(sink.Close(), saveLatest(sink.ID()))'],
      atStart('loadLatest()'),
      declared(`func saveLatest(id string) error {
        file, err := os.OpenFile("latest.json", os.O_WRONLY|os.O_CREATE|os.O_TRUNC, 0o644)
        if err != nil { return err }
        return errors.Join(json.NewEncoder(file).Encode(id), file.Sync(), file.Close())
      }

      func loadLatest() {
        var id string
        if bytes, err := os.ReadFile("latest.json"); err == nil {
          if err := json.Unmarshal(bytes, &id); err != nil { panic(err) }
          log.Print("the latest snapshot is ", id)
        }
      }`),
    ],
    fix: [
      [MAIN, 'OpenFile("latest.json"', 'OpenFile("latest.new"'],
      [MAIN, 'return errors.Join(json.NewEncoder', 'err = errors.Join(json.NewEncoder'],
      [
        MAIN,
        'file.Close())',
        'file.Close())\nif err != nil { return err }\nreturn os.Rename("latest.new", "latest.json")',
      ],
    ],
  },
  {
    // A leader that steps down reports its open commands as not done, although they may still be committed.
    name: 'wrong-error',
    symptom: /^rejected write|^not linearizable/,
    plant: [[MAIN, 'raft.ErrNotLeader) {', 'raft.ErrNotLeader) || errors.Is(err, raft.ErrLeadershipLost) {']],
  },
  {
    // A leader answers reads from its memory, even before it has applied the entries of earlier terms.
    name: 'stale-read',
    symptom: /^not linearizable/,
    plant: [
      [
        MAIN,
        '\tfuture := ',
        'if command.Op == "get" && n.raft.State() == raft.Leader { return n.data.do(command), nil }\n\tfuture := ',
      ],
    ],
  },
  {
    // The state machine expects one snapshot in its lifetime, and closes a channel again at the second.
    name: 'second-restore',
    symptom: /Restore/,
    plant: [
      [DATA, '\tclear(d.values)', 'clear(d.values)\nclose(restored)'],
      declared('var restored = make(chan bool)'),
    ],
  },
  {
    // The log is synced once in a second, and not before an answer.
    name: 'late-sync',
    isFrequent: true,
    symptom: /^not linearizable/,
    plant: [
      [MAIN, 'NewBoltStore(path)', 'New(boltdb.Options{Path: path, NoSync: true})'],
      atStart('check(logs.Sync())\ngo func() { for range time.Tick(time.Second) { check(logs.Sync()) } }()'),
    ],
  },
];

/** None of these has to do with a bug. */
export const EDITS = {
  'log-line': [[DATA, '\treturn d.do(command)', 'fmt.Println("applying entry", entry.Index)\n\treturn d.do(command)']],
  'background-task': [
    [
      MAIN,
      '\tserver := ',
      'go func() { for range time.Tick(700 * time.Millisecond) { log.Print(len(state.copy()), " keys") } }()\n\tserver := ',
    ],
  ],
  'request-ids': [
    [MAIN, '"net"', '"math/rand"\n"net"'],
    [MAIN, 'json.Marshal(command)', 'json.Marshal(struct { api.Command; ID int64 }{command, rand.Int63()})'],
  ],
  // This one also changes the stacks of the file calls.
  'timing-wrappers': [
    [MAIN, 'NewRaft(config, state, logs,', 'NewRaft(config, state, timedLogs{logs},'],
    [DATA, 'return snapshot(bytes), err', 'return timedSnapshot{snapshot(bytes)}, err'],
    declared(`type timedLogs struct{ raft.LogStore }
      type timedSnapshot struct{ raft.FSMSnapshot }

      func logTime(what string, began time.Time) { log.Print(what, " took ", time.Since(began)) }

      func (t timedLogs) StoreLogs(entries []*raft.Log) error {
        defer logTime("an append", time.Now())
        return t.LogStore.StoreLogs(entries)
      }

      func (t timedSnapshot) Persist(sink raft.SnapshotSink) error {
        defer logTime("a snapshot", time.Now())
        return t.FSMSnapshot.Persist(sink)
      }`),
  ],
};
