import type { Checks, ClientRequest } from './checks.ts';
import type { NodeState, StateInMemory, StatusRequest, Workload } from './cluster.ts';
import type { ContainerSettings } from './containers.ts';
import type { CLIENT_FAULTS, Definition, Outcome, Property } from './definition.ts';
import type { ImageOptions } from './image-programs.ts';
import type { Pod } from './pods.ts';
import type { OutsideQueries, Queries, ServerPart } from './servers.ts';
import type { SqliteOptions } from './sqlite.ts';
import type { Startup } from './startup.ts';

/** A file: `new URL('./bank.ts', import.meta.url)`, or a path from the working folder. */
export type Entry = URL | string;

/** A program, and how its host's supervisor treats it. */
export interface Program {
  /** TypeScript or JavaScript, ESM or CommonJS. */
  readonly entry: Entry;
  /** All of `process.env`: nothing of the real environment gets in. */
  readonly env?: Readonly<Record<string, string>>;
  readonly args?: readonly string[];
  /** The folder that it sees at `/app`, in the place of the system's `root`. A tool that a workspace has hoisted needs this. */
  readonly root?: Entry;
  /**
   * What its host's disk holds at first, by path from `/app`, the working folder. A URL copies a real file or folder, null
   * says that a real one is absent here, and a path that ends in a slash is an empty folder.
   */
  readonly files?: Readonly<Record<string, string | Uint8Array | URL | null>>;
  /**
   * Sends its connections to these ports of `localhost` to other services or to outside hosts, as in `{ 5432: 'db' }`. They also reach a service
   * that listens only on its own `localhost`. This is for code that was written to run on one machine.
   */
  readonly localhost?: Readonly<Record<number, string>>;
  /** The IPv4 address of its host. By default the hosts have 10.0.0.1, 10.0.0.2 and so on. */
  readonly address?: string;
  /**
   * Folders that are disks of their own, by absolute path or by the name of a pod's volume. A sync of one disk says nothing
   * about another, and each fills up alone. The default size is 64 GiB.
   */
  readonly disks?: Readonly<Record<string, { readonly bytes?: number }>>;
  /** Prepares its SQLite database. A program that creates its own tables needs none of this (docs/guides/sqlite.md). */
  readonly sqlite?: SqliteOptions<Entry | Program>;
  /** Whether it is restarted after it exits. The default is `on-failure` for services and `no` for clients. */
  readonly restart?: 'no' | 'on-failure' | 'always';
  /** The delay before a restart. The default is 100. */
  readonly restartMs?: number;
  /** The next version. Each run upgrades such services in turn: SIGTERM, SIGKILL 10 s later, and then this file starts. */
  readonly upgradeTo?: Entry;
  /**
   * How many instances of this service run in production. With more than one, a second host runs it, called `NAME-2`. The
   * search for races then sends two requests to two instances, because a lock in memory protects only one.
   */
  readonly instances?: number;
  /** Linux programs that it may start, each by a name in `PATH` or a path from the root (docs/reference/linux-programs.md). */
  readonly tools?: readonly string[];
  /** Further real folders that its Linux programs may read, by absolute path. */
  readonly mounts?: readonly string[];
  /** How many cores its Linux programs see. The default is 1, and some seeds give a Go program 2. */
  readonly cores?: number;
  /** With false, its Linux programs find no io_uring and must fall back. The default is true. */
  readonly ioUring?: boolean;
  /** Packages, crates or source folders that coverage, stacks and `call` know in addition to your own code. */
  readonly packages?: readonly string[];
}

/** An unchanged Linux program, in any language (docs/reference/linux-programs.md). */
export interface LinuxProgram extends Omit<Program, 'entry' | 'upgradeTo' | 'sqlite'> {
  /** The executable and its arguments. A name is looked up in the real `PATH`, and a path is taken from the root. */
  readonly command: readonly string[];
  /** The next version: a whole command, or an executable that gets the same arguments. */
  readonly upgradeTo?: Entry | readonly string[];
}

/** A program that runs from a container image (docs/reference/images.md). Paths in `files` begin at its working folder. */
export interface ImageProgram extends Omit<Program, 'entry' | 'sqlite' | 'tools' | 'mounts'>, ImageOptions {
  /** Makes its host a pod, with further containers, probes and hooks (docs/reference/kubernetes.md). */
  readonly pod?: Pod;
  /** The next image. */
  readonly upgradeTo?: Entry;
}

/** An adapter that runs from a container image. */
export type ImageAdapter = Pick<
  ImageProgram,
  | 'image'
  | 'entrypoint'
  | 'command'
  | 'user'
  | 'workingDir'
  | 'volumes'
  | 'env'
  | 'root'
  | 'files'
  | 'cores'
  | 'ioUring'
>;

/** An adapter in any language, which reads and writes lines of JSON (docs/reference/adapters.md). */
export type CommandAdapter = Pick<
  LinuxProgram,
  'command' | 'env' | 'root' | 'files' | 'tools' | 'mounts' | 'cores' | 'ioUring'
>;

/** A JavaScript adapter with options. */
export interface FileAdapter extends Omit<CommandAdapter, 'command'> {
  readonly entry: Entry;
  /** The `real` node has gRPC, TLS and addons. By default it is used if the adapter has `tools`, or cannot work without it. */
  readonly runtime?: 'simulated' | 'real';
}

/** A program whose form has been checked: it has `entry`, `command` or `image`. */
export type AnyProgram = Partial<
  LinuxProgram & ImageOptions & Pick<Program, 'entry' | 'sqlite'> & Pick<ImageProgram, 'pod'>
>;

/** The keys that every outside host has. */
export interface OutsideOptions {
  /**
   * Decides which faults hit the way to it (docs/guides/object-stores.md). The default for a real server is `tcp`, which has
   * only the faults of connections.
   */
  readonly protocol?: 's3' | 'http' | 'tcp';
  /** The kinds of faults that the search leaves out, such as `outside.409`. */
  readonly without?: readonly `outside.${string}`[];
}

/** An unchanged server that the system trusts, such as an object store. It is never crashed, and its disk never fails. */
export type OutsideServer = (LinuxProgram | ImageProgram) &
  OutsideOptions & {
    /** The ports on which it serves the nodes. */
    readonly ports: readonly number[];
  };

/** A stand-in for somebody else's HTTP API. */
export interface OutsideApi extends OutsideOptions {
  /** A file whose default export is a function from Request to Response, an object with `fetch`, or a list of MSW handlers. */
  readonly entry: Entry;
  readonly env?: Readonly<Record<string, string>>;
  /** Further ports for plain HTTP, beside 80 and HTTPS on 443. */
  readonly ports?: readonly number[];
}

/** The argument of `atEnd` in a system of Node programs. */
export interface SystemOutcome extends Outcome, Queries, OutsideQueries {
  /** The HTTP/1 requests of all clients to services, in the order in which they began. */
  readonly clientRequests: readonly ClientRequest[];
}

/** Hosts that each run one or several Node or Linux programs, or a real server. */
export interface SystemDefinition
  extends Definition<
      | Entry
      | Program
      | LinuxProgram
      | ImageProgram
      | readonly (Entry | Program | LinuxProgram | ImageProgram)[]
      | ServerPart
    >,
    Startup<Entry | Program | LinuxProgram | ImageProgram> {
  atEnd?(outcome: SystemOutcome): unknown;
  /** Containers that run once at the first start, each on a host of its own. A job is repeated until it exits with 0. */
  readonly jobs?: Readonly<Record<string, ImageProgram>>;
  /** The adapter is a JavaScript file or any Linux program, whatever the language of the services is. */
  readonly workload?: Workload<Entry | FileAdapter | CommandAdapter | ImageAdapter>;
  /** A request for a node's status, its variables, `adapter` for the adapter's operation `state`, `hook` for nodes that write it to `$FIREDRILL_STATE`, or `exposed` for Node programs that call `exposeState`. */
  readonly state?: StatusRequest | StateInMemory | 'adapter' | 'hook' | 'exposed';
  readonly properties?: Readonly<Record<string, Property<NodeState> | false>>;
  /** `.http` files with requests that work. Several users play one of them in each run (docs/reference/journeys.md). */
  readonly journeys?: readonly Entry[];
  /** How many users play a journey at once. The default is 3. */
  readonly users?: number;
  /** What the clocks show when a run begins, as a date or in ISO 8601. The default is 2026-02-06T10:00:00Z. */
  readonly startTime?: Date | string;
  /** Settings of the search for races in the `journeys` (docs/reference/races.md). */
  readonly races?: {
    /** Tables and columns that are not compared, such as `audit_log` and `users.last_seen`. `*` stands for any text. */
    readonly ignore?: readonly string[];
    /**
     * With `true` the services restart before each trial, so that it sees nothing that another has left in their memory.
     * That is several times slower. Requests that need that memory, as for a login, are tried without restarts.
     */
    readonly isolate?: boolean;
  };
  /** Turns on the built-in checks, which need no invariant (docs/guides/checks.md). */
  readonly checks?: boolean | Checks;
  /** Alert rules, unit names, releases and scripts, for scenarios and runbooks. */
  readonly operations?: OperationsDefinition;
  /** Stand-ins for outside APIs, and real servers that the system trusts, by host name. They are never crashed, but faults hit their requests and answers. */
  readonly outside?: Readonly<Record<string, Entry | OutsideApi | OutsideServer>>;
  /** Faults that hit clients too. The default is none. A client that is killed or terminated starts from the beginning. */
  readonly clientFaults?: readonly (typeof CLIENT_FAULTS)[number][];
  /**
   * How often the clients do their work in one run, each time under new faults, while the services keep running. The
   * default is 6 if the boot is costly and not shared, and the clients can run several times (docs/reference/service-faults.md), and otherwise 1.
   * With a `workload` it is the number of episodes of faults in most runs (docs/reference/speed.md).
   */
  readonly episodes?: number;
  /**
   * Whether seven of eight seeds share a boot without faults. The default is true
   * if the services load 400 files or more (docs/reference/explore.md).
   */
  readonly shareBoots?: boolean;
  /** Unsynced changes reach the disk after about 30 s, as on Linux. With `false` only fsync makes them durable, as in POSIX. */
  readonly writeBack?: boolean;
  /** With `true`, any sync commits all earlier changes of names. With `false`, it commits only its own. The default is up to `fileSystem`. */
  readonly orderedMetadata?: boolean;
  /** Decides what a crash can leave. By default each seed has `ext4` or `xfs`. `posix` keeps only what a sync promises. */
  readonly fileSystem?: 'ext4' | 'xfs' | 'posix';
  /**
   * Which uncaught errors of a service fail the run. `unexpected`, the default, ignores errors that a fault caused,
   * such as ENOSPC and ECONNRESET, and any error of a boot at which another host was down. An uncaught error of a client always fails the run, unless the client has `restart`.
   */
  readonly failOnCrash?: 'any' | 'unexpected' | 'none';
  /**
   * A service's line that matches `fatal` fails the run. A line, crash or exit whose message matches `harmless` does not.
   * An exit or panic of a node or Linux service whose message matches `givesUp` is excused within 30 s of a fault that disturbed it.
   * A silent end has a name such as `store exits with 3`. An exit directly after an injected error needs no pattern.
   * Two seconds after a line that matches `restart`, its host's programs get SIGTERM and start again.
   */
  readonly logLines?: {
    readonly fatal?: readonly RegExp[];
    readonly harmless?: readonly RegExp[];
    readonly givesUp?: readonly RegExp[];
    readonly restart?: readonly RegExp[];
  };
  /**
   * Which `fetch` programs get. `node`, the default, is undici of the Node that runs the test, so a seed holds for that
   * version. `portable` is firedrill's own, which is faster and acts alike on every Node, but has no `FormData` or `WebSocket`.
   */
  readonly http?: 'portable' | 'node';
  /**
   * What a use of a shell command, a native addon or their like does. With `catchable`, the default, the program gets an
   * error and the result lists the use. With `error`, the run ends without a verdict even if the program catches it.
   */
  readonly unsupported?: 'catchable' | 'error';
  /** The folder that programs see at `/app`, their working folder. By default it is that of the entry file's package.json. */
  readonly root?: Entry;
  /** Paths and glob patterns, from the root, that programs do not see: data that a real run has left there, for example. */
  readonly exclude?: readonly string[];
  /**
   * Packages without state, such as `knex` or `@aws-sdk/*`, that stay loaded when a program restarts, with all that they
   * load. This saves most of a boot. Every failure and a sample of other runs are checked by a replay that keeps nothing.
   */
  readonly keep?: readonly string[];
  /** Values for each `{{name}}` in commands, arguments, variables and `files`. A seed chooses one, and scenarios take the first. */
  readonly settings?: Readonly<Record<string, readonly (string | number)[]>>;
  /** Rejects the module forms that only tsx and bundlers accept, as Node does. By default they run, with a notice. */
  readonly strictModules?: boolean;
  /** Files to load in place of packages or built-in modules that cannot run here, such as native addons. `migrate` gets them too. */
  readonly substitutes?: Readonly<Record<string, Entry>>;
}

/** How Prometheus scrapes a service. */
export interface MetricsEndpoint {
  /** For `postgres()` and `redis()`, the port of the exporter. The defaults are 9187 and 9121. */
  readonly port?: number;
  /** The default is `/metrics`. */
  readonly path?: string;
  /** The label `job`. By default it is the service's `name`, or `postgres` or `redis`. */
  readonly job?: string;
  /** Further labels of the target, as the scrape configuration would add them. */
  readonly labels?: Readonly<Record<string, string>>;
}

/** Another version of a service: its entry file, executable or image, or what differs from the program under `services`. */
export type Release =
  Entry | Partial<Pick<Program, 'entry' | 'env' | 'args'> & Pick<ImageOptions, 'command' | 'image' | 'entrypoint'>>;

/** One service as its operators know it. */
export interface OperatedService {
  /** Its systemd unit, container or deployment. The default is the name of its host. */
  readonly name?: string;
  /** The port of its `/metrics`. A Node service without this key is not scraped. */
  readonly metrics?: number | MetricsEndpoint;
  /** The tag of the release that runs at first. The default is `v1`. It is the program under `services`, unless `releases` has the tag. */
  readonly release?: string;
  /** Other releases by their tags, for the fault `release.deploy` and for rollbacks. */
  readonly releases?: Readonly<Record<string, Release>>;
  /** How many instances run at first, under Docker and Kubernetes. The default is 1. */
  readonly replicas?: number;
  /** Its image, volume and probes, under Docker and Kubernetes (docs/reference/containers.md). */
  readonly container?: ContainerSettings;
  /** Variables of the shells on its host, beside those of its program. */
  readonly env?: Readonly<Record<string, string>>;
}

/** What a system with a workload promises in the standard incidents. */
export interface Tolerances {
  /** For how long a healthy quorum may acknowledge no write. The default is 15,000. */
  readonly outageMs?: number;
  /** How long after the end of a fault all nodes must agree and accept writes. The default is 60,000. */
  readonly recoveryMs?: number;
  /** By how many parts in a million a clock may run fast or slow. The default is 500. */
  readonly driftPpm?: number;
  /** How far a wall clock may jump. The default is 60,000. */
  readonly clockJumpMs?: number;
}

/** What scenarios, `runbook` and `shell` need to know of a system (docs/reference/operations.md). `explore` ignores it. */
export interface OperationsDefinition {
  /** What runs the services. The default is `systemd`, or `kubernetes` if there are pods. */
  readonly platform?: 'systemd' | 'docker' | 'kubernetes';
  /** The Kubernetes namespace, or the name of the Compose project. The default is `default`. */
  readonly namespace?: string;
  /** The key of the label whose value is a service's name, for `kubectl -l`. The default is `app`. */
  readonly appLabel?: string;
  /** Under systemd: the operator's host shows the units, logs and ports of all services, as a machine that runs them all would. */
  readonly oneHost?: boolean;
  /** The limits of the standard incidents (docs/reference/incidents.md). */
  readonly tolerates?: Tolerances;
  /** The steps after the loss of a majority, by their ids. Each is a script, or `FILE.md#heading` (docs/reference/lost-machines.md). */
  readonly recovery?: Readonly<Record<string, string>>;
  /** The tag of the programs under `services`. The default is `v1`. */
  readonly release?: string;
  /** Other releases of all nodes, by their tags. */
  readonly releases?: Readonly<Record<string, Release>>;
  /** Prometheus rule files. */
  readonly rules?: Entry | readonly Entry[];
  /** By the name of the host under `services`. */
  readonly services?: Readonly<Record<string, OperatedService>>;
  /** Variables of the operator's shells, such as `DATABASE_URL`. */
  readonly env?: Readonly<Record<string, string>>;
  /** Values of the placeholders in runbooks, such as `<pod>`. */
  readonly values?: Readonly<Record<string, string>>;
  /** The team's scripts and other files, on every host, by path from `/root`. A URL copies a real file or folder. */
  readonly files?: Readonly<Record<string, string | URL>>;
  /** Real Linux programs for the operator's shells, such as `etcdctl`, each by a name in `PATH` or a path from the root. */
  readonly tools?: readonly string[];
  /** In-house commands by name, each as the shell script that stands in for it. An empty one just succeeds. */
  readonly stubs?: Readonly<Record<string, string>>;
  /** The traffic during a scenario, in the place of `clients`. These programs may run for ever. */
  readonly load?: Readonly<Record<string, Entry | Program | LinuxProgram | ImageProgram>>;
  /** The pause before a client that has ended starts again. The default is 5,000. */
  readonly pauseMs?: number;
  /** Checks the end of a scenario, in the place of the system's `atEnd`. */
  atEnd?(outcome: SystemOutcome): unknown;
}

/** A definition of several clusters, such as one for each number of voters. */
export interface VaryingDefinition<
  Settings extends NonNullable<SystemDefinition['settings']> = NonNullable<SystemDefinition['settings']>,
> extends Partial<SystemDefinition> {
  readonly settings: Settings;
  /**
   * Gets one value of each setting, and returns the keys that depend on them, such as `services` and `workload`. Each
   * combination of the settings that it reads is a cluster of its own. A search takes the clusters in turn.
   */
  cluster(values: { readonly [Name in keyof Settings]: Settings[Name][number] }): Partial<SystemDefinition>;
}
